using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Npgsql;
using Xunit.Abstractions;

namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class RollingMoveTests(OldStorages storages, ITestOutputHelper output) : IDisposable
{
    private const int Families = 500, Workers = 10;
    private const string CountMoved = "SELECT count(*) FROM hangfire.state WHERE reason = 'Moved to Swim'";
    private const string CountLeft = "SELECT count(*) FROM hangfire.job WHERE statename NOT IN ('Succeeded', 'Deleted')";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-rolling-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Timeout };
    private readonly List<SampleProcess> _processes = [];
    private readonly ConcurrentDictionary<string, string> _acknowledged = new();
    private readonly string _key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private volatile SampleProcess[] _serving = [];
    private string _database = "";

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Dispose();
            output.WriteLine(string.Join('\n', process.Log.Where(static line => line.Contains("Swim.Hangfire[")).Take(20)));
        }

        _http.Dispose();
        _data.Delete(recursive: true);
    }

    // In CI, InterruptedImportTests, SideBySideTests and ImportReportTests cover interruptions, live servers and locked jobs.
    [PostgreSqlFact, Trait("Speed", "Long"), Trait("Runs", "Release")]
    public async Task Every_acknowledged_job_runs_although_an_instance_is_killed_during_the_import()
    {
        _database = storages.Postgres.NewDatabase();
        // With a single worker, most of the jobs are still waiting when the server stops.
        var old = await StartAsync("Engine=Hangfire", "Workers=1");
        await Parallel.ForAsync(0, Families, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (family, _) =>
        {
            var parent = await PostAsync(old, $"parent-{family}");
            await PostAsync(old, $"queued-{family}");
            await PostAsync(old, $"delayed-{family}", "?delay=20");
            await PostAsync(old, $"child-{family}", $"?after={parent}");
        });
        Note("The backlog is stored");

        using var stopLoad = new CancellationTokenSource();
        _serving = [old];
        var load = EnqueueUntilAsync(stopLoad.Token);
        try
        {
            var (firstPort, secondPort) = FreePorts();
            var first = await StartSwimAsync("first", firstPort, "Swim:Node:Bootstrap=true", $"Swim:Node:Seeds=127.0.0.1:{secondPort}");
            var second = await StartSwimAsync("second", secondPort, $"Swim:Node:Seeds=127.0.0.1:{firstPort}");
            _serving = [old, first, second];
            await Wait.UntilAsync(() => first.HasLogged("import is waiting") && second.HasLogged("import is waiting"), () => second.Tail);
            Assert.Equal(0, Count(CountMoved));

            _serving = [first, second];
            await old.ShutDownAsync();
            Assert.True(Count("SELECT count(*) FROM hangfire.server") == 0, old.Tail);
            Note($"Hangfire has stopped with {Count(CountLeft)} unfinished jobs");
            await Wait.UntilAsync(() => Count(CountMoved) >= 100, () => first.Tail);
            second.Kill();
            Note($"An instance is killed with {Count(CountMoved)} jobs moved and {Count("SELECT count(*) FROM hangfire.lock")} locks held");
            Assert.NotEqual(0, Count(CountLeft));

            _serving = [first];
            _serving = [first, await StartSwimAsync("second", secondPort, $"Swim:Node:Seeds=127.0.0.1:{firstPort}")];
            await UntilZeroAsync(() => Count(CountLeft));
            Note("The import has finished");
        }
        finally
        {
            await stopLoad.CancelAsync();
            await load;
        }

        await UntilZeroAsync(() => _acknowledged.Except(Sent()).Count());
        await Wait.UntilAsync(() => Count("SELECT count(*) FROM sent WHERE name = 'digest' AND engine = 'Swim'") > 0);
        var repeated = Count("SELECT count(*) - count(DISTINCT job) FROM sent");
        Note($"All {_acknowledged.Count} acknowledged jobs have run: {Count(CountMoved)} had moved, and {repeated} ran again");
        Assert.Equal(0, Count("SELECT count(*) - count(DISTINCT due) FROM (SELECT DISTINCT job, due FROM sent WHERE due > 0) jobs"));
        // Only the job that Hangfire's worker was running at shutdown can have run on both engines.
        Assert.InRange(Count("SELECT count(*) FROM (SELECT job FROM sent GROUP BY job HAVING count(DISTINCT engine) > 1) jobs"), 0, 1);
    }

    private static (int First, int Second) FreePorts()
    {
        using TcpListener first = new(IPAddress.Loopback, 0), second = new(IPAddress.Loopback, 0);
        first.Start();
        second.Start();
        return (((IPEndPoint)first.LocalEndpoint).Port, ((IPEndPoint)second.LocalEndpoint).Port);
    }

    // The timeout applies to each step of progress, so that a slow machine has time for the whole backlog.
    private async Task UntilZeroAsync(Func<long> count)
    {
        for (var left = count(); left > 0; left = count())
        {
            await Task.Delay(500);
            await Wait.UntilAsync(
                () => count() < left, () => $"{left} jobs are left.\n{string.Join("\n\n", _serving.Select(one => one.Tail))}");
        }
    }

    private Task<SampleProcess> StartSwimAsync(string name, int port, params string[] settings) => StartAsync(
    [
        "Engine=Swim", $"Workers={Workers}", $"Swim:Node:Data={_data.FullName}/{name}", "Swim:Node:Tls=On", $"Swim:Node:Keys={_key}",
        $"Swim:Node:GrpcPort={port}", "Swim:Node:HttpPort=0", "Swim:Node:UdpPort=0", .. settings,
    ]);

    // The storage keeps the locks of a killed process for DistributedLockTimeout, which is ten minutes by default.
    private async Task<SampleProcess> StartAsync(params string[] settings)
    {
        var process = new SampleProcess(
            [$"ConnectionStrings:Database={_database}", "DistributedLockTimeout=00:00:10", "DigestCron=* * * * * *", .. settings]);
        _processes.Add(process);
        await process.WaitUntilStartedAsync();
        return process;
    }

    private async Task<string> PostAsync(SampleProcess instance, string name, string query = "")
    {
        using var response = await _http.PostAsync($"{instance.Url}/mail/{name}{query}", null);
        return _acknowledged[name] = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task EnqueueUntilAsync(CancellationToken stop)
    {
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            try
            {
                var serving = _serving;
                await PostAsync(serving[number % serving.Length], $"load-{number}");
            }
            catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
            {
                // A job that wasn't acknowledged may or may not run.
            }

            await Task.Delay(25, CancellationToken.None);
        }
    }

    private long Count(string query) => Query(query, static row => row.GetInt64(0))[0];

    private List<KeyValuePair<string, string>> Sent() =>
        Query("SELECT name, job FROM sent", static row => KeyValuePair.Create(row.GetString(0), row.GetString(1)));

    private List<T> Query<T>(string query, Func<NpgsqlDataReader, T> read)
    {
        using var connection = new NpgsqlConnection(_database);
        connection.Open();
        using var command = new NpgsqlCommand(query, connection);
        using var reader = command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read()) rows.Add(read(reader));
        return rows;
    }

    private void Note(string text) => output.WriteLine($"{_clock.Elapsed.TotalSeconds:F0} s: {text}.");
}
