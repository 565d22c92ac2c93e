using System.Diagnostics;
using System.Reflection;
using Xunit.Sdk;

namespace Swim.Application.Tests.Outbox;

/// <summary>New databases in a temporary folder: files of SQLite, and servers that listen only on sockets there.</summary>
public sealed class Databases : IDisposable
{
    public const string Sqlite = "SQLite", PostgreSql = "PostgreSQL", MariaDb = "MariaDB";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-db-");
    private readonly Lazy<string> _server;
    private MariaDbServer? _mariaDb;

    public Databases() => _server = new Lazy<string>(StartServer);

    /// <summary>Where Debian has the programs of the server; null if it is not installed.</summary>
    public static string? Programs { get; } = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(static version => $"{version}/bin")
            .FirstOrDefault(static bin => File.Exists($"{bin}/initdb"))
        : null;

    private string Data => Path.Combine(_folder.FullName, "postgres");

    /// <summary>The connection string of a database that has the tables of <see cref="ShopDb"/>.</summary>
    public async Task<string> NewAsync(string kind)
    {
        var name = $"shop{Guid.NewGuid():N}";
        if (kind == MariaDb) _mariaDb ??= new MariaDbServer(Path.Combine(_folder.FullName, "mariadb"));
        var connection = kind switch
        {
            Sqlite => $"Data Source={_folder.FullName}/{name}.db;Default Timeout=90",
            MariaDb => $"{await _mariaDb!.ConnectionAsync()};Database={name}",
            _ => $"{_server.Value};Database={name};Maximum Pool Size=20;Timeout=90;Command Timeout=90",
        };
        await using var db = ShopDb.Open(connection);
        await db.Database.EnsureCreatedAsync();
        return connection;
    }

    public void Dispose()
    {
        if (_server.IsValueCreated) Run("pg_ctl", "stop", "-D", Data, "-m", "immediate");
        _mariaDb?.Dispose();
        _folder.Delete(recursive: true);
    }

    // The server refuses to run as root.
    private static void Run(string program, params string[] arguments)
    {
        string[] asNobody = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] : [];
        string[] command = [.. asNobody, $"{Programs}/{program}", .. arguments];
        using var process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = "/", RedirectStandardOutput = true })!;
        Assert.True(process.WaitForExit(TimeSpan.FromMinutes(3)) && process.ExitCode == 0, $"{program} failed");
    }

    private string StartServer()
    {
        if (OperatingSystem.IsLinux()) _folder.UnixFileMode |= UnixFileMode.OtherExecute | UnixFileMode.OtherWrite;
        Run("initdb", "-D", Data, "-U", "shop", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        Run("pg_ctl", "start", "-D", Data, "-w", "-t", "170", "-l", $"{Data}/log", "-o", $"-c listen_addresses= -k {Data} -c fsync=off");
        return $"Host={Data};Username=shop";
    }
}

/// <summary>Runs a theory with PostgreSQL too, where that is installed.</summary>
public sealed class PostgreSqlDataAttribute : DataAttribute
{
    public override string? Skip => Databases.Programs is null ? "PostgreSQL is missing. Run: apt-get install postgresql" : null;

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Databases.PostgreSql]];
}

[CollectionDefinition(nameof(Databases))]
public sealed class SharedDatabases : ICollectionFixture<Databases>;
