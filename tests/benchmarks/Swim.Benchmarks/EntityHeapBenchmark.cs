using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Workflows;
using Swim.Node;

namespace Swim.Benchmarks;

/// <summary>Checks that the live heap of an application doesn't grow with the number of signals that one entity has received.</summary>
internal static class EntityHeapBenchmark
{
    private const int Few = 20_000;
    private const int Many = 200_000;
    private const int Batch = 100;
    private const double RatioMax = 1.1;

    // A node keeps a finished run in memory for two seconds after it was last read, and the free pages of cells for ten more.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(15);

    public static async Task<IReadOnlyList<Measure>> RunAsync(string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Node:AllowUnsafeStorage"] = "true";
        builder.Services
            .AddSwimNode(node => (node.Data, node.GrpcPort, node.Node) = (directory, 0, static all => all with { HistoryAfterMib = 0 }))
            .AddWorkflows<Counter>();
        using var host = builder.Build();
        await host.StartAsync();
        var client = host.Services.GetRequiredService<SwimClient>();
        var counter = client.Entity("counter", (Counter counter) => counter.RunAsync(0));
        var few = await MeasureAsync(client, counter, 0, Few);
        var many = await MeasureAsync(client, counter, Few, Many);
        await host.StopAsync();
        return
        [
            new($"{Few}/finished_runs", few.Runs, "", Better.Higher),
            new($"{Few}/live_heap", few.HeapMB, "MB", Better.Lower),
            new($"{Many}/finished_runs", many.Runs, "", Better.Higher),
            new($"{Many}/live_heap", many.HeapMB, "MB", Better.Lower),
            new("ratio", many.HeapMB / few.HeapMB, "times", Better.Lower, RatioMax),
        ];
    }

    private static async Task<(long Runs, double HeapMB)> MeasureAsync(SwimClient client, SwimEntity counter, int sent, int total)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(30));
        while (sent < total)
        {
            await Task.WhenAll(Enumerable.Range(0, Batch).Select(_ => counter.SignalAsync(Counter.Add, 1, cancel: limit.Token)));
            sent += Batch;

            // The last request also starts a new run, so that both measurements include an open run of the same length.
            var count = await counter.AskAsync(Counter.Read, sent == total, cancel: limit.Token);
            if (count != sent) throw new InvalidOperationException($"The entity has counted {count} of {sent} signals.");
        }

        while (true)
        {
            await Task.Delay(SettlingTime, limit.Token);
            var status = await client.StatusAsync(limit.Token);
            await Console.Error.WriteLineAsync($"{sent} signals: {status.History?.Workflows} of {status.Workflows} runs are in files.");
            if (status.History?.Workflows == status.Workflows - 1) break;
        }

        await Task.Delay(SettlingTime, limit.Token);
        return ((await client.StatusAsync(limit.Token)).History.Workflows, GC.GetTotalMemory(forceFullCollection: true) / 1e6);
    }

    internal sealed class Counter(WorkflowContext wf)
    {
        public static readonly SwimEvent<int> Add = new("add");
        public static readonly SwimRequest<bool, int> Read = new("read");

        [SwimWorkflow("counter")]
        public async Task RunAsync(int count)
        {
            var continuesNow = false;
            wf.On(Add, amount => count += amount);
            wf.On(Read, thenContinue =>
            {
                continuesNow = thenContinue;
                return count;
            });
            await wf.WaitUntilAsync(() => wf.IsLong || continuesNow);
            wf.ContinueAs((Counter counter) => counter.RunAsync(count));
        }
    }
}
