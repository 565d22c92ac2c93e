using System.Reflection;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Hangfire.Redis.StackExchange;
using Hangfire.Storage.SQLite;
using Swim.Application.Tests.Outbox;
using Xunit.Sdk;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>Creates empty Hangfire storages. Each server starts when it is first needed.</summary>
public sealed class OldStorages : IDisposable
{
    public const string Sqlite = "SQLite", PostgreSql = "PostgreSQL", Redis = "Redis";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-old-");
    private RedisServer? _redis;

    public PostgreSqlServer Postgres { get; } = new();

    public JobStorage New(string kind)
    {
        var name = Guid.NewGuid().ToString("N");
        if (kind == Sqlite) return new SQLiteStorage($"{_folder.FullName}/{name}.db", new() { QueuePollInterval = PollPeriod });
        if (kind == Redis)
        {
            _redis ??= new RedisServer(_folder.FullName);
            return new RedisStorage(_redis.Connection, new() { Prefix = $"{{{name}}}:", FetchTimeout = PollPeriod });
        }

        var options = new PostgreSqlStorageOptions { QueuePollInterval = PollPeriod };
        return new PostgreSqlStorage(new NpgsqlConnectionFactory(Postgres.NewDatabase(), options), options);
    }

    public void Dispose()
    {
        _redis?.Dispose();
        Postgres.Dispose();
        _folder.Delete(recursive: true);
    }
}

/// <summary>Runs a theory on PostgreSQL, where that is installed.</summary>
public sealed class OnPostgreSqlAttribute : DataAttribute
{
    public override string? Skip => PostgreSqlServer.Programs is null ? PostgreSqlServer.Missing : null;

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[OldStorages.PostgreSql]];
}

/// <summary>Runs a theory on Redis, where that is installed.</summary>
public sealed class OnRedisAttribute : DataAttribute
{
    public override string? Skip => File.Exists(RedisServer.Program) ? null : RedisServer.Missing;

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[OldStorages.Redis]];
}

/// <summary>Runs a theory on SQLite.</summary>
public sealed class OnSqliteAttribute : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[OldStorages.Sqlite]];
}

[CollectionDefinition(nameof(OldStorages))]
public sealed class SharedOldStorages : ICollectionFixture<OldStorages>;
