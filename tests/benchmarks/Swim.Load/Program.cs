using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Load;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

// An application under load, for `scripts/bench.sh peers` and `cluster`. It is also built with the packages of earlier releases.
//   swim-load node DIRECTORY [SEED]   a node with a handler; its load goes through its own client
//   swim-load app DIRECTORY [SEED]    the same with the default slots and console logging
//   swim-load bulk DIRECTORY [SEED]   a web application that enqueues jobs in batches
//   swim-load member DIRECTORY [SEED] a web application with default settings that also reports its node's metrics
//   swim-load client HOST:PORT...     the load alone, over gRPC, with a client for each address
//   swim-load idle [DIRECTORY]        a web application that does nothing, with or without a node
const string Job = """{"tasks":[{"id":"a","tool":"load:noop"}]}""";
const string Dag = """
    {"tasks":[{"id":"a","tool":"load:noop"},{"id":"b","tool":"load:noop"},{"id":"c","tool":"load:noop","depends_on":["a","b"]},
    {"id":"d","tool":"load:noop","depends_on":["c"]},{"id":"e","tool":"load:noop","depends_on":["c"]}]}
    """;

// No type of the packages is named here, or the empty application would load them.
await (args[0] switch
{
    "idle" => IdleApplication.RunAsync(args.ElementAtOrDefault(1)),
    "bulk" => BulkApplication.RunAsync(args[1], args[2..]),
    "member" => ClusterApplication.RunAsync(args[1], args[2..]),
    "client" => ServeAsClientAsync(args[1..]),
    _ => ServeAsNodeAsync(args[1], args[2..], hasDefaults: args[0] == "app"),
});

static async Task ServeAsClientAsync(string[] servers)
{
    var clients = Array.ConvertAll(servers, static server => new SwimClient(new() { Servers = [ServerAddress.Parse(server)] }));
    await Rounds.ServeAsync(servers[0], (work, number) => RunAsync(clients[number % clients.Length], work, number));
    foreach (var client in clients) client.Dispose();
}

static async Task ServeAsNodeAsync(string directory, string[] seeds, bool hasDefaults)
{
    var builder = Host.CreateEmptyApplicationBuilder(null);
    // Release 0.7.0 doesn't have this setting, and would reject it.
    if (typeof(NodeOptions).GetProperty("AllowUnsafeStorage") is { } unsafeStorage)
        builder.Configuration[$"Swim:Node:{unsafeStorage.Name}"] = "true";
    if (hasDefaults) builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
    builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort, node.Seeds) = (directory, 0, seeds))
        .Configure(worker => worker.Slots = hasDefaults ? worker.Slots : 64)
        .AddTasks<Sequences.Counter>().AddWorkflows<Sequences>()
#if HAS_ENTITIES
        .AddWorkflows<Counters>()
#endif
        .AddTasks<JobLoad.Handlers>().AddTasks<FeatureLoad.Handlers>()
        .AddTask("load:noop", static () => Task.FromResult(1));
    using var host = builder.Build();
    await host.StartAsync();
    var own = host.Services.GetRequiredService<SwimClient>();
    var address = host.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0];
    await Rounds.ServeAsync($"{address}", (work, number) => RunAsync(own, work, number));
}

static Task RunAsync(SwimClient client, string work, int number) => work is "job" or "dag"
    ? RunDocumentAsync(client, work, number)
#if HAS_ENTITIES
    : work.StartsWith("entity/", StringComparison.Ordinal) ? Counters.AddOneAsync(client, work, number)
#endif
    : JobLoad.Start(client, work, number) ?? Sequences.RunAsync(client, work, number);

static async Task RunDocumentAsync(SwimClient client, string work, int number)
{
    var request = new SubmitWorkflowRequest { Document = work == "job" ? Job : Dag, InputJson = $$"""{"i":{{number}}}""" };
    var ended = await client.RunAsync(request);
    if (ended.State != WorkflowState.Succeeded) throw new InvalidOperationException($"A workflow ended as {ended.State}.");
}
