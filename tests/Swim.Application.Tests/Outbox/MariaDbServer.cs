using System.Diagnostics;
using System.Reflection;
using MySqlConnector;
using Swim.Cluster.Tests;
using Xunit.Sdk;

namespace Swim.Application.Tests.Outbox;

/// <summary>A MariaDB server that listens only on a socket in its folder.</summary>
internal sealed class MariaDbServer : IDisposable
{
    public const string Program = "/usr/sbin/mariadbd";

    private readonly Process _process;
    private readonly string _connection;

    // Without grant tables it needs no installed system database.
    public MariaDbServer(string folder)
    {
        Directory.CreateDirectory(Path.Combine(folder, "mysql"));
        _connection = $"Server={folder}/socket;Protocol=Unix;User ID=shop;Connection Timeout=90;Default Command Timeout=90";
        _process = Process.Start(Program,
        [
            "--no-defaults", $"--datadir={folder}", $"--socket={folder}/socket", $"--log-error={folder}/log.txt", "--skip-networking",
            "--skip-grant-tables", $"--user={Environment.UserName}", "--innodb-log-file-size=8M", "--innodb-flush-log-at-trx-commit=0",
        ]);
    }

    /// <summary>Gives its connection string once it answers.</summary>
    public async Task<string> ConnectionAsync()
    {
        await TestCluster.UntilAsync("MariaDB answers", AnswersAsync);
        return _connection;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private async Task<bool> AnswersAsync()
    {
        Assert.False(_process.HasExited, "MariaDB has ended");
        try
        {
            await using var connection = new MySqlConnection(_connection);
            await connection.OpenAsync();
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }
}

/// <summary>Runs a theory with MariaDB too, where that is installed.</summary>
public sealed class MariaDbDataAttribute : DataAttribute
{
    public override string? Skip =>
        File.Exists(MariaDbServer.Program) ? null : "MariaDB is missing. Run: apt-get install mariadb-server-core";

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Databases.MariaDb]];
}
