using System.Diagnostics;
using Npgsql;

namespace Swim.Application.Tests.Outbox;

/// <summary>A server in a temporary folder that listens only on a socket there. It starts on first use.</summary>
public sealed class PostgreSqlServer : IDisposable
{
    public const string Missing = "PostgreSQL is missing. Run: apt-get install postgresql";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-pg-");
    private readonly Lazy<string> _server;

    public PostgreSqlServer() => _server = new Lazy<string>(Start);

    /// <summary>Where Debian has the server's programs, or null if it isn't installed.</summary>
    public static string? Programs { get; } = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(static version => $"{version}/bin")
            .FirstOrDefault(static bin => File.Exists($"{bin}/initdb"))
        : null;

    private string Data => Path.Combine(_folder.FullName, "data");

    /// <summary>Creates an empty database, and returns its connection string.</summary>
    public string NewDatabase()
    {
        var name = $"test{Guid.NewGuid():N}";
        using var connection = new NpgsqlConnection($"{_server.Value};Database=postgres;Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand($"CREATE DATABASE {name}", connection);
        command.ExecuteNonQuery();
        return $"{_server.Value};Database={name}";
    }

    public void Dispose()
    {
        if (_server.IsValueCreated) Run("pg_ctl", "stop", "-D", Data, "-m", "immediate");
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

    private string Start()
    {
        if (OperatingSystem.IsLinux()) _folder.UnixFileMode |= UnixFileMode.OtherExecute | UnixFileMode.OtherWrite;
        Run("initdb", "-D", Data, "-U", "test", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        var settings = $"-c listen_addresses= -k {Data} -c fsync=off -c max_connections=300";
        Run("pg_ctl", "start", "-D", Data, "-w", "-t", "170", "-l", $"{Data}/log", "-o", settings);
        return $"Host={Data};Username=test;Timeout=90;Command Timeout=90";
    }
}
