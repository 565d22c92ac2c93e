using System.Reflection;
using Xunit.Sdk;

namespace Swim.Application.Tests.Outbox;

/// <summary>Creates temporary databases: SQLite files, and databases on servers that listen only on Unix sockets.</summary>
public sealed class Databases : IDisposable
{
    public const string Sqlite = "SQLite", PostgreSql = "PostgreSQL", MariaDb = "MariaDB";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-db-");
    private readonly PostgreSqlServer _postgres = new();
    private MariaDbServer? _mariaDb;

    /// <summary>The connection string of a database that has the tables of <see cref="ShopDb"/>.</summary>
    public async Task<string> NewAsync(string kind)
    {
        var name = $"shop{Guid.NewGuid():N}";
        if (kind == MariaDb) _mariaDb ??= new MariaDbServer(Path.Combine(_folder.FullName, "mariadb"));
        var connection = kind switch
        {
            Sqlite => $"Data Source={_folder.FullName}/{name}.db;Default Timeout=90",
            MariaDb => $"{await _mariaDb!.ConnectionAsync()};Database={name}",
            _ => $"{_postgres.NewDatabase()};Maximum Pool Size=20",
        };
        await using var db = ShopDb.Open(connection);
        await db.Database.EnsureCreatedAsync();
        return connection;
    }

    public void Dispose()
    {
        _postgres.Dispose();
        _mariaDb?.Dispose();
        _folder.Delete(recursive: true);
    }
}

/// <summary>Runs a theory with PostgreSQL too, where that is installed.</summary>
public sealed class PostgreSqlDataAttribute : DataAttribute
{
    public override string? Skip => PostgreSqlServer.Programs is null ? PostgreSqlServer.Missing : null;

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Databases.PostgreSql]];
}

[CollectionDefinition(nameof(Databases))]
public sealed class SharedDatabases : ICollectionFixture<Databases>;
