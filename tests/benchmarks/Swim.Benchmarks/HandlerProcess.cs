using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Node;
using Swim.Node.Configuration;

namespace Swim.Benchmarks;

/// <summary>This program once more, with handlers: as a node, whose pool is "handler", or as a worker, whose pool is "worker".</summary>
internal sealed class HandlerProcess : IDisposable
{
    public const int ProgressSteps = 200;

    private const string ClusterVariable = "SWIM_BENCH_CLUSTER";

    private readonly Process _process;

    private HandlerProcess(params string[] args)
        : this(null, args)
    {
    }

    private HandlerProcess(int? heapMib, string[] args, string? cluster = null)
    {
        string[] all = [typeof(HandlerProcess).Assembly.Location, "serve", .. args];
        var start = new ProcessStartInfo("dotnet", all) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (heapMib is { } mib) start.Environment["DOTNET_GCHeapHardLimit"] = $"{(long)mib << 20:x}";
        start.Environment[ClusterVariable] = cluster;
        _process = Process.Start(start)!;
        Server = ServerAddress.Parse(_process.StandardOutput.ReadLine()!);
    }

    /// <summary>Its node.</summary>
    public ServerAddress Server { get; }

    public long PeakMiB
    {
        get
        {
            _process.Refresh();
            return _process.PeakWorkingSet64 >> 20;
        }
    }

    /// <summary>A node that is alone, or joins the <paramref name="seed"/>. Disposing it kills it.</summary>
    public static HandlerProcess StartNode(string data, ServerAddress? seed = null, int? heapMib = null, int? retentionDays = null, string? cluster = null) =>
        new(heapMib, ["handler", $"{seed}", data, $"{retentionDays}"], cluster);

    /// <summary>Measures so many nodes, through the first, with a worker at the last.</summary>
    public static async Task<T> WithClusterAsync<T>(int nodes, string directory, Func<SwimClient, Task<T>> measure)
    {
        var all = new List<HandlerProcess>();
        try
        {
            while (all.Count < nodes)
                all.Add(new("handler", $"{all.FirstOrDefault()?.Server}", Path.Combine(directory, Path.GetRandomFileName())));
            all.Add(new HandlerProcess("worker", $"{all[^1].Server}", ""));
            using var client = new SwimClient(new SwimClientOptions { Servers = [all[0].Server] });
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while ((await client.WorkersAsync(cancel: patience.Token)).Groups.Count < all.Count) await Task.Delay(100);
            return await measure(client);
        }
        finally
        {
            all.ForEach(static process => process.Dispose());
        }
    }

    /// <summary>The other side: serves until its standard input ends.</summary>
    public static async Task ServeAsync(string pool, string server, string data, int? retentionDays)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Node:AllowUnsafeStorage"] = "true";
        var swim = pool == "worker"
            ? builder.Services.AddSwimWorker(server)
            : builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort, node.Seeds, node.Node) = (data, 0, [server], options => Keep(Named(options))));
        swim.Configure(static options => options.Slots = 64).AddTask($"{pool}:progress", ReportAsync, timeout: "5m")
            .AddTask($"{pool}:echo", static (Echo echo) => Task.FromResult(echo.Value));
        if (pool == "handler") swim.AddTasks<DelayedBenchmark.Reminders>();
        using var host = builder.Build();
        await host.StartAsync();
        Console.WriteLine(host.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0]);
        // A node that has failed stops its application.
        await Task.WhenAny(Task.Run(Console.In.ReadToEnd), host.WaitForShutdownAsync());

        static NodeOptions Named(NodeOptions options) => options with { Cluster = Environment.GetEnvironmentVariable(ClusterVariable) ?? options.Cluster };

        NodeOptions Keep(NodeOptions options) => retentionDays is { } days
            ? options with { Forgetting = options.Forgetting with { Retention = TimeSpan.FromDays(days) } }
            : options;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    // The processes of a machine share this clock.
    private static async Task ReportAsync(TaskContext task)
    {
        for (var step = 0; step < ProgressSteps; step++)
        {
            task.ReportProgress((double)step / ProgressSteps, $"{Stopwatch.GetTimestamp()}");
            await Task.Delay(Random.Shared.Next(60));
        }
    }

    private sealed record Echo(JsonElement Value);
}
