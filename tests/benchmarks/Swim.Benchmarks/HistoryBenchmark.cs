using System.Diagnostics;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Disk;
using Swim.Simulation.Workloads;
using Swim.V1;
using Task = System.Threading.Tasks.Task;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Benchmarks;

/// <summary>What a long history costs an application that is a node. A wrong answer ends the benchmark with an exception.</summary>
/// <param name="directory">Has the nodes' data.</param>
/// <param name="jobs">The size of the large history. The other parts are smaller in proportion.</param>
internal sealed class HistoryBenchmark(string directory, int jobs)
{
    private const int FailedOneIn = 100;
    private const int Originals = 3;
    private const int SmallHeapMib = 128;
    private const string Task1 = "tasks: [{ id: t, tool: 'handler:echo', arguments: { value: 1 } }]";

    private static readonly TimeSpan Age = TimeSpan.FromDays(6);
    private static readonly ParallelOptions Calls = new() { MaxDegreeOfParallelism = 64 };

    public static IReadOnlyList<string> Parts { get; } = ["large", "heap", "join", "expiry", "backup", "failures"];

    public Task<Measure[]> RunAsync(string part) => part switch
    {
        "large" => LargeAsync(),
        "heap" => SmallHeapAsync(jobs / 25),
        "join" => JoinAsync(jobs / 10),
        "backup" => BackupAsync(jobs / 10),
        "failures" => FailuresAsync(jobs / 10),
        _ => ExpiryAsync(jobs / 10),
    };

    private static SwimClient ClientOf(HandlerProcess node) =>
        new(new SwimClientOptions { Servers = [node.Server], CallTimeout = TimeSpan.FromMinutes(2) });

    private static void Expect(bool holds, string what)
    {
        if (!holds) throw new InvalidOperationException($"Expected that {what}.");
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task> act)
    {
        var watch = Stopwatch.StartNew();
        await act();
        return watch.Elapsed;
    }

    private static async ValueTask RunJobAsync(SwimClient client, CancellationToken cancel = default) =>
        Expect((await client.RunAsync(new() { Document = Task1 }, cancel)).State == WorkflowState.Succeeded, "a job succeeds");

    private static async Task<double> RateAsync(SwimClient client, int count) =>
        count / (await TimeAsync(() => Parallel.ForAsync(0, count, Calls, (_, cancel) => RunJobAsync(client, cancel)))).TotalSeconds;

    // The oldest job has a name and a label of its own, and one in a hundred has failed, unless all have.
    private async Task<string> ForgeAsync(string name, int count, bool haveAllFailed = false)
    {
        var data = Path.Combine(directory, name);
        string[] documents =
        [
            $"name: mail\n{Task1}",
            $"name: rare\nlabels: {{ customer: '42' }}\n{Task1}",
            "name: mail\ntasks: [{ id: t, tool: 'builtin:fail', arguments: { message: bounced } }]",
        ];
        var ids = new WorkflowId[documents.Length];
        using (var node = HandlerProcess.StartNode(data))
        using (var client = ClientOf(node))
        {
            foreach (var (at, document) in documents.Index())
                Expect(WorkflowId.TryParse((await client.RunAsync(new() { Document = document })).WorkflowId, out ids[at]), "it has an ID");
        }

        using var disk = LinuxDisk.OpenDirectory(data);
        new HistoryForge(disk).Add(count, Age, job => haveAllFailed || job % FailedOneIn == 1 ? ids[2] : job == 0 ? ids[1] : ids[0]);
        return data;
    }

    private async Task<Measure[]> LargeAsync()
    {
        var data = await ForgeAsync("large", jobs);
        var watch = Stopwatch.StartNew();
        using var node = HandlerProcess.StartNode(data);
        using var client = ClientOf(node);
        Expect(await client.FindAsync(HistoryForge.KeyOf(0)) is not null, "the oldest job is found");
        var restart = watch.Elapsed;
        var history = (await client.StatusAsync()).History;
        Expect(history.Workflows == jobs, "all jobs are counted");
        return
        [
            new("large/jobs", jobs, "", Better.Higher),
            new("large/disk_per_job", (double)history.Bytes / jobs, "bytes", Better.Lower),
            new("large/restart", restart.TotalSeconds, "s", Better.Lower, 30),
            .. await GetAsync(client),
            .. await SearchAsync(client),
            new("large/rate_to_empty", await CompareRatesAsync(client), "", Better.Higher, 0.9),
            new("large/peak_memory", node.PeakMiB, "MiB", Better.Lower, 1_024),
        ];
    }

    private async Task<Measure[]> GetAsync(SwimClient client)
    {
        const int Count = 500;
        var (byKey, byId, ids) = (new List<TimeSpan>(), new List<TimeSpan>(), new List<string>());
        foreach (var key in Enumerable.Range(0, Count).Select(at => HistoryForge.KeyOf((int)((long)at * jobs / Count))))
            byKey.Add(await TimeAsync(async () => ids.Add((await client.FindAsync(key))!.Id)));
        // Until their packs have left the memory again.
        await Task.Delay(TimeSpan.FromSeconds(3));
        foreach (var id in ids) byId.Add(await TimeAsync(async () => Expect((await client.GetAsync(id)).State.HasEnded(), "it has ended")));
        return
        [
            new("large/by_key/p50", new Distribution(byKey).At(0.5), "ms", Better.Lower),
            new("large/by_key/p99", new Distribution(byKey).At(0.99), "ms", Better.Lower, 20),
            new("large/by_id/p50", new Distribution(byId).At(0.5), "ms", Better.Lower),
            new("large/by_id/p99", new Distribution(byId).At(0.99), "ms", Better.Lower, 20),
        ];
    }

    // Each original is found beside its copies.
    private static async Task<List<Measure>> SearchAsync(SwimClient client)
    {
        const int Page = 100;
        var longAgo = TimeProvider.System.GetUtcNow() - (Age / 2);
        (string Name, ListWorkflowsRequest Request, int Found)[] searches =
        [
            ("newest", new(), Page),
            ("name", new() { NamePrefix = "rare" }, 2),
            ("state", new() { States = { WorkflowState.Failed } }, Page),
            ("label", new() { Labels = { "customer=42" } }, 2),
            ("time", new() { UntilUnixMs = longAgo.ToUnixTimeMilliseconds() }, Page),
            ("absent_error", new() { Error = "no such text" }, 0),
        ];
        var measures = new List<Measure>();
        foreach (var (name, request, found) in searches)
        {
            var time = await TimeAsync(async () => Expect(
                await client.ListAsync(request) is { Incomplete: false } page && page.Workflows.Count == found, $"{name} finds {found}"));
            measures.Add(new Measure($"large/search/{name}", time.TotalMilliseconds, "ms", Better.Lower, 1_000));
        }

        return measures;
    }

    // Both run until they have stopped compiling, and then take turns. The rounds together fill a history file.
    private async Task<double> CompareRatesAsync(SwimClient full)
    {
        using var node = HandlerProcess.StartNode(Path.Combine(directory, "empty"));
        using var empty = ClientOf(node);
        var (count, ratios) = (Math.Max(200, jobs / 1_000), new List<double>());
        for (var round = 0; round < 9; round++) ratios.Add(await RateAsync(full, count) / await RateAsync(empty, count));
        return ratios.Skip(2).Average();
    }

    // Real jobs, on top of the large history.
    private async Task<Measure[]> SmallHeapAsync(int count)
    {
        var data = await ForgeAsync("heap", jobs);
        Measure[] running;
        using (var node = HandlerProcess.StartNode(data, heapMib: SmallHeapMib))
        using (var client = ClientOf(node))
        {
            var rate = await RateAsync(client, count);
            running =
            [
                new("heap/jobs", count, "", Better.Higher),
                new("heap/rate", rate, "1/s", Better.Higher),
                new("heap/peak_memory", node.PeakMiB, "MiB", Better.Lower),
            ];
        }

        var watch = Stopwatch.StartNew();
        using var again = HandlerProcess.StartNode(data, heapMib: SmallHeapMib);
        using var asker = ClientOf(again);
        await RunJobAsync(asker);
        Expect((await asker.StatusAsync()).Workflows == jobs + Originals + count + 1, "all jobs are there after the node was killed");
        return [.. running, new("heap/restart", watch.Elapsed.TotalSeconds, "s", Better.Lower, 30)];
    }

    private async Task<Measure[]> JoinAsync(int count)
    {
        using var old = HandlerProcess.StartNode(await ForgeAsync("old", count));
        using var client = ClientOf(old);
        await RateAsync(client, 1_000);
        using var load = new JobLoad(() => RunJobAsync(client));
        using var joiner = HandlerProcess.StartNode(Path.Combine(directory, "new"), old.Server, SmallHeapMib);
        using var its = ClientOf(joiner);
        var measures = await load.UntilAsync("join", async () => (await its.StatusAsync()).Workflows >= count + load.Ended);
        return [new("join/jobs", count, "", Better.Higher), new("join/peak_memory", joiner.PeakMiB, "MiB", Better.Lower), .. measures];
    }

    // Both the node that is backed up and the restore have a small heap, whatever the size of the history.
    private async Task<Measure[]> BackupAsync(int count)
    {
        var (file, data) = (Path.Combine(directory, "backup.swimb"), Path.Combine(directory, "restored"));
        Measure[] backedUp;
        using (var old = HandlerProcess.StartNode(await ForgeAsync("backed-up", count), heapMib: SmallHeapMib))
        using (var client = ClientOf(old))
        {
            await RateAsync(client, 1_000);
            await using var output = File.Create(file);
            using var load = new JobLoad(() => RunJobAsync(client));
            var backup = client.BackupAsync(output);
            var meanwhile = await load.UntilAsync("backup", () => Task.FromResult(backup.IsCompleted));
            backedUp = [.. meanwhile, new("backup/peak_memory", old.PeakMiB, "MiB", Better.Lower)];
            Expect(await backup >= count, "the backup counts all jobs");
        }

        var (took, peakMib) = await RestoreProcess.RunAsync(file, data, SmallHeapMib);
        var watch = Stopwatch.StartNew();
        using var node = HandlerProcess.StartNode(data, heapMib: SmallHeapMib, cluster: RestoreProcess.Cluster);
        using var asker = ClientOf(node);
        Expect(await asker.FindAsync(HistoryForge.KeyOf(0)) is not null, "the oldest job is found");
        var start = watch.Elapsed;
        Expect(await asker.StatusAsync() is { Paused: true } status && status.Workflows >= count + Originals + 1_000, "all jobs are restored");
        return
        [
            new("backup/jobs", count, "", Better.Higher),
            .. backedUp,
            new("backup/bytes_per_job", (double)new FileInfo(file).Length / count, "bytes", Better.Lower),
            new("restore/time", took.TotalSeconds, "s", Better.Lower),
            new("restore/peak_memory", peakMib, "MiB", Better.Lower),
            new("restore/start", start.TotalSeconds, "s", Better.Lower),
        ];
    }

    // The difference between two sizes leaves out what every node needs. No page of the index is swapped out, so this is an upper bound.
    private async Task<Measure[]> FailuresAsync(int count)
    {
        var fewer = count / 10;
        var fewerBytes = HeapBytesOf(await ForgeAsync("fewer-failures", fewer, haveAllFailed: true));
        var data = await ForgeAsync("failures", count, haveAllFailed: true);
        var bytes = HeapBytesOf(data);
        using var node = HandlerProcess.StartNode(data, heapMib: SmallHeapMib);
        using var client = ClientOf(node);
        var oldest = await client.FindAsync(HistoryForge.KeyOf(0));
        Expect((await client.GetAsync(oldest!.Id)).State == WorkflowState.Failed, "the oldest failure is found");
        return
        [
            new("failures/jobs", count, "", Better.Higher),
            new("failures/heap_per_job", (double)(bytes - fewerBytes) / (count - fewer), "bytes", Better.Lower),
            new("failures/disk_per_job", (double)(await client.StatusAsync()).History.Bytes / count, "bytes", Better.Lower),
            new("failures/peak_memory", node.PeakMiB, "MiB", Better.Lower),
        ];
    }

    private static long HeapBytesOf(string data)
    {
        using var disk = LinuxDisk.OpenDirectory(data);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var store = new CellStore(new HybridLogicalClock());
        store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = LogInspection.Of(disk).Owner!.Value }, store.Receiver, out _);
        var after = GC.GetTotalMemory(forceFullCollection: true);
        GC.KeepAlive(store);
        return after - before;
    }

    // The retention is half of the history's age.
    private async Task<Measure[]> ExpiryAsync(int count)
    {
        using var node = HandlerProcess.StartNode(await ForgeAsync("expiry", count), heapMib: SmallHeapMib, retentionDays: Age.Days / 2);
        using var client = ClientOf(node);
        using var load = new JobLoad(() => RunJobAsync(client));
        var kept = count / 2;
        var measures = await load.UntilAsync("expiry", async () => (await client.StatusAsync()).Workflows <= kept + Originals + load.Ended);
        Expect(await client.FindAsync(HistoryForge.KeyOf(count / 100 * 51)) is not null, "a job that is not due is kept");
        return [new("expiry/jobs", kept, "", Better.Higher), new("expiry/peak_memory", node.PeakMiB, "MiB", Better.Lower), .. measures];
    }
}
