using System.Globalization;
using Swim.Benchmarks;
using Swim.Benchmarks.Centre;
using Swim.Benchmarks.Cluster;
using Swim.Benchmarks.Peers;
using Swim.Benchmarks.Survivor;
using Swim.Client;

// swim-bench NAME ONE THREE DIRECTORY COMMIT SECONDS: a node that is alone and one of three; scripts/bench.sh starts them and calls this.
if (args is ["state", var built, var work, .. var only])
{
    var parts = new (string Name, Func<Task<IReadOnlyList<Measure>>> RunAsync)[]
    {
        ("cells", static () => Task.FromResult(StateBenchmark.Run())),
        ("orset", static () => Task.FromResult(OrSetBenchmark.Run())),
        ("durable", () => Task.FromResult((IReadOnlyList<Measure>)[.. Durable(work, 1, 0), .. Durable(work, 8, 0)])),
        ("paced", () => Task.FromResult((IReadOnlyList<Measure>)[.. Durable(work, 8, DurableWriteBenchmark.PromisedPerSecond), .. Durable(work, 8, 2 * DurableWriteBenchmark.PromisedPerSecond)])),
        ("heal", new HealBenchmark(work).RunAsync),
        ("recovery", () => Task.FromResult(new RecoveryBenchmark(work).Run())),
    };
    if (only.FirstOrDefault(name => !parts.Any(part => part.Name == name)) is { } unknown)
    {
        await Console.Error.WriteLineAsync($"There is no part {unknown}: {string.Join(", ", parts.Select(static part => part.Name))}.");
        return 2;
    }

    var state = new List<Measure>();
    foreach (var part in parts.Where(part => only.Length == 0 || only.Contains(part.Name))) state.AddRange(await part.RunAsync());
    Report.Write(Console.Out, "state", built, state);
    return state.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["adapt", var source, var seedCount, .. var chosen] && int.TryParse(seedCount, out var seeds))
{
    var experiments = AdaptBenchmark.Parts.Where(part => chosen.Length == 0 || chosen.Contains(part.Name));
    var gains = experiments.SelectMany(part => AdaptBenchmark.Worst(part.Run, seeds)).ToList();
    Report.Write(Console.Out, "adapt", source, gains);
    return gains.Count > 0 && gains.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["peers", var ofToday, var scratch, var newLoad, var lastLoad, var peerScript, .. var named])
{
    if (named.Except(PeersBenchmark.Parts).FirstOrDefault() is { } odd)
    {
        await Console.Error.WriteLineAsync($"There is no part {odd}: {string.Join(", ", PeersBenchmark.Parts)}.");
        return 2;
    }

    var peers = new PeersBenchmark(scratch, newLoad, lastLoad, peerScript);
    var ratios = await peers.RunAsync(named.Length > 0 ? named : PeersBenchmark.Parts);
    Report.Write(Console.Out, "peers", ofToday, ratios, peers.NotRun);
    return peers.NotRun.Count == 0 && ratios.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["cluster", var clusterCommit, var clusterData, var currentLoad, var releaseLoad, .. var clusterOptions])
    return await ClusterBenchmark.RunCommandAsync(clusterCommit, clusterData, currentLoad, releaseLoad, clusterOptions);

if (args is ["hangfire-adapter", var adapterCommit, var adapterData, var adapterScript])
{
    var adapter = new HangfireAdapterBenchmark(adapterData, adapterScript);
    var sides = await adapter.RunAsync();
    Report.Write(Console.Out, "hangfire-adapter", adapterCommit, sides, adapter.NotRun);
    return adapter.NotRun.Count == 0 && sides.All(measure => measure.IsReached) ? 0 : 1;
}

// swim-bench bulk DIRECTORY JOBS BYTES swim-load.dll INSTANCES, or swim-bench bulk DIRECTORY JOBS BYTES serve.sh graphile
if (args is ["bulk", var bulkData, var bulkJobs, var bulkBytes, var bulkProgram, var bulkInstances])
{
    var bulk = new PeersBenchmark(bulkData, today: bulkProgram, last: "", peerScript: bulkProgram);
    var rates = await bulk.RunBulkAloneAsync(
        int.Parse(bulkJobs, CultureInfo.InvariantCulture), int.Parse(bulkBytes, CultureInfo.InvariantCulture),
        bulkInstances == "graphile" ? null : int.Parse(bulkInstances, CultureInfo.InvariantCulture));
    Report.Write(Console.Out, "bulk", "unknown", rates, bulk.NotRun);
    return bulk.NotRun.Count == 0 ? 0 : 1;
}

if (args is ["restore", var backupFile, var restoredData])
{
    RestoreProcess.Serve(backupFile, restoredData);
    return 0;
}

if (args is ["history", var ofBuild, var home, var size, .. var wanted] && int.TryParse(size, out var ended))
{
    if (wanted.Except(HistoryBenchmark.Parts).FirstOrDefault() is { } odd)
    {
        await Console.Error.WriteLineAsync($"There is no part {odd}: {string.Join(", ", HistoryBenchmark.Parts)}.");
        return 2;
    }

    var history = new List<Measure>();
    foreach (var part in wanted.Length > 0 ? wanted : HistoryBenchmark.Parts)
        history.AddRange(await new HistoryBenchmark(home, ended).RunAsync(part));
    Report.Write(Console.Out, "history", ofBuild, history);
    return history.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["centre", var simulated, var single, var triple, var processIds, .. var picked])
{
    int[] ids = [.. processIds.Split(',').Select(int.Parse)];
    return await CentreCommand.RunAsync(simulated, ServerAddress.Parse(single), ServerAddress.Parse(triple), ids, picked);
}

if (args is ["gossip", var compiled])
{
    var gossip = GossipBenchmark.Run();
    Report.Write(Console.Out, "gossip", compiled, gossip);
    return gossip.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["membership", var ofCommit, var folder, var dll, .. var serf])
{
    var clusters = new MembershipBenchmark(folder, [AgentKind.Swim(dll), .. serf.Select(AgentKind.Serf)]);
    var membership = clusters.Run();
    Report.Write(Console.Out, "membership", ofCommit, membership, clusters.Failures);
    return clusters.Failures.Count == 0 && membership.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["serve", var served, var joined, var data, .. var retention])
{
    await HandlerProcess.ServeAsync(served, joined, data, int.TryParse(retention.FirstOrDefault(), out var days) ? days : null);
    return 0;
}

if (args is [("workers" or "delayed" or "survivor" or "methods" or "entity-heap") and var ownProcesses, var version, var place])
{
    var found = ownProcesses switch
    {
        "workers" => await WorkersBenchmark.RunAsync(place),
        "delayed" => await new DelayedBenchmark(place).RunAsync(),
        "methods" => await MethodsBenchmark.RunAsync(place),
        "entity-heap" => await EntityHeapBenchmark.RunAsync(place),
        _ => await SurvivorBenchmark.RunAsync(place),
    };
    Report.Write(Console.Out, ownProcesses, version, found);
    return found.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is [("steal" or "backlog" or "flow" or "schedules") and var queueing, var revision, var door, var slotsOfEach, .. var processes]
    && ServerAddress.TryParse(door, out var first) && int.TryParse(slotsOfEach, out var slots))
{
    using var client = new SwimClient(new SwimClientOptions { Servers = [first] });
    var queues = queueing == "steal" ? await new StealBenchmark(client, slots).RunAsync()
        : queueing == "schedules" ? await new ScheduleBenchmark(client).RunAsync()
        : queueing == "flow" ? await new FlowBenchmark(client, [.. processes.Select(int.Parse)]).RunAsync()
        : await new BacklogBenchmark(client, slots, [.. processes.Select(int.Parse)]).RunAsync();
    Report.Write(Console.Out, queueing, revision, queues);
    return queues.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["tls", var measured, var open, var disk, var length] && int.TryParse(length, out var secondsEach))
{
    var compared = await TlsBenchmark.RunAsync(ServerAddress.Parse(open), disk, TimeSpan.FromSeconds(secondsEach));
    Report.Write(Console.Out, "tls", measured, compared);
    return 0;
}

if (args is ["page", var shown, var grpc, var web])
{
    using var client = new SwimClient(new SwimClientOptions { Servers = [ServerAddress.Parse(grpc)] });
    using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{web}/") };
    var pages = await new PageBenchmark(client, http).RunAsync();
    Report.Write(Console.Out, "page", shown, pages);
    return pages.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["search-original", var originalServer])
{
    using var client = new SwimClient(new SwimClientOptions { Servers = [ServerAddress.Parse(originalServer)] });
    Console.WriteLine(await SearchBenchmark.RunOriginalAsync(client));
    return 0;
}

if (args is ["search-history", var forgedData, var originalId, var forgedJobs])
{
    SearchBenchmark.Forge(forgedData, originalId, int.Parse(forgedJobs, CultureInfo.InvariantCulture));
    return 0;
}

if (args is ["search", var searchCommit, var searchGrpc, var searchWeb, var searchedJobs])
{
    using var client = new SwimClient(new SwimClientOptions { Servers = [ServerAddress.Parse(searchGrpc)] });
    using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{searchWeb}/") };
    var searches = await new SearchBenchmark(client, http, int.Parse(searchedJobs, CultureInfo.InvariantCulture)).RunAsync();
    Report.Write(Console.Out, "page", searchCommit, searches);
    return searches.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is ["ring", var made])
{
    var ring = RingBenchmark.Run();
    Report.Write(Console.Out, "ring", made, ring);
    return ring.All(measure => measure.IsReached) ? 0 : 1;
}

if (args is not [("workflow" or "speedup") and var name, var one, var three, var directory, var commit, var seconds]
    || !ServerAddress.TryParse(one, out var alone) || !ServerAddress.TryParse(three, out var ofThree)
    || !double.TryParse(seconds, CultureInfo.InvariantCulture, out var each) || each is not (> 0 and <= 600))
{
    await Console.Error.WriteLineAsync("usage: swim-bench workflow|speedup HOST:PORT HOST:PORT DIRECTORY COMMIT SECONDS | state|workers|delayed COMMIT DIRECTORY | gossip COMMIT | ring COMMIT | membership COMMIT DIRECTORY SWIM [SERF]");
    return 2;
}

var measures = new List<Measure>();
foreach (var (nodes, server) in new[] { (1, alone), (3, ofThree) })
{
    using var client = new SwimClient(new SwimClientOptions { Servers = [server] });
    measures.AddRange(name == "speedup"
        ? await new SpeedUpBenchmark(client, nodes).RunAsync()
        : await new WorkflowBenchmark(client, nodes, directory, TimeSpan.FromSeconds(each)).RunAsync());
}

(string Pool, int Nodes)[] ownCode = name == "workflow" ? [("handler", 1), ("handler", 3), ("worker", 1), ("worker", 3)] : [];
foreach (var (pool, nodes) in ownCode)
{
    measures.AddRange(await HandlerProcess.WithClusterAsync(
        nodes, directory, client => new WorkflowBenchmark(client, nodes, directory, TimeSpan.FromSeconds(each), pool).RunAsync()));
}

Report.Write(Console.Out, name, commit, measures);
return measures.All(measure => measure.IsReached) ? 0 : 1;

static IReadOnlyList<Measure> Durable(string directory, int frameCells, int cellsPerSecond)
{
    using var benchmark = new DurableWriteBenchmark(Directory.CreateDirectory(Path.Combine(directory, $"durable{frameCells}at{cellsPerSecond}")).FullName, frameCells, cellsPerSecond);
    return benchmark.Run();
}
