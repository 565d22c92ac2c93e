using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;
using Xunit.Abstractions;

namespace Swim.Application.Tests.RealNodes;

/// <summary>These tests count what the whole process does, so nothing runs beside them.</summary>
[CollectionDefinition(nameof(CostTests), DisableParallelization = true)]
public sealed class Alone;

/// <summary>
/// What one job costs, in counts that do not depend on the machine: jobs run one after another, and the cheapest quarter of the rounds has
/// little of the periodic work. Each limit has some slack. Raise one only with the figures of <c>scripts/bench.sh peers</c>.
/// </summary>
[Collection(nameof(CostTests))]
[Trait("Speed", "Slow")]
public sealed class CostTests(ITestOutputHelper output) : IClassFixture<EscapeTrackingPause>
{
    private const string Job = """{"tasks":[{"id":"a","tool":"cost:noop"}]}""";
    private const int Rounds = 60, JobsOfRound = 5, IdleSamples = 4;

    private long _records;
    private long _messages;

    [Theory]
    [InlineData(1, 2.2, 0, 36_800)]
    [InlineData(3, 6.6, 12, 93_000)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_job_costs_no_more_than_it_did(int nodes, double recordsMax, double messagesMax, int bytesMax)
    {
        using var listener = Listen();
        var apps = new List<TestApp>();
        try
        {
            while (apps.Count < nodes) apps.Add(await TestApp.NodeAsync(AddHandler, null, [.. apps.Take(1).Select(SeedOf)]));
            using var patience = new CancellationTokenSource(TestApp.Patience);
            while ((await apps[0].Client.WorkersAsync(cancel: patience.Token)).Groups.Count < nodes) await Task.Delay(100);
            var rounds = new List<(Cost Cost, TimeSpan Duration)>();

            while (rounds.Count < Rounds) rounds.Add(await RunRoundAsync(apps[0].Client));

            // Nodes also allocate while idle. On a busy machine, every round lasts long enough to include some of that.
            var idleRate = await IdleBytesPerSecondAsync();
            var costs = rounds.ConvertAll(round => round.Cost with { Bytes = round.Cost.Bytes - (idleRate * round.Duration.TotalSeconds) });
            var usual = new Cost(Of(static one => one.Records), Of(static one => one.Messages), Of(static one => one.Bytes));
            output.WriteLine($"{usual}, after subtracting {idleRate:F0} bytes per second");
            Assert.InRange(usual.Records, 1, recordsMax);
            Assert.InRange(usual.Messages, nodes - 1, messagesMax);
            Assert.InRange(usual.Bytes, 1_000, bytesMax);

            double Of(Func<Cost, double> count) => costs.Select(count).Order().ElementAt(Rounds / 4) / JobsOfRound;
        }
        finally
        {
            foreach (var app in apps) await app.DisposeAsync();
        }
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Enqueueing_allocates_little_and_keys_add_little_to_that()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTasks<Echo>());

        var plain = await BytesOfJobAsync(app.Client, static _ => new JobOptions());
        var keyed = await BytesOfJobAsync(app.Client, static own => new JobOptions
        {
            Key = own,
            ConcurrencyKey = own,
            Labels = new Dictionary<string, string> { ["order"] = own },
            Headers = new Dictionary<string, string> { ["tenant"] = own },
        });

        output.WriteLine($"{plain} {keyed}");
        Assert.InRange(plain, 1_000, 44_000);
        Assert.InRange(keyed, 1_000, 72_000);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_record_as_a_result_and_a_step_of_a_method_allocate_little()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTasks<Echo>().AddWorkflows<Relay>());

        var record = await BytesOfAsync(async _ =>
            Assert.Equal(new(7), await (await app.Client.EnqueueAsync(static (Echo echo) => echo.WrapAsync(7))).ResultAsync()));
        var method = await BytesOfAsync(async _ =>
            Assert.Equal(7, await (await app.Client.EnqueueAsync(static (Relay relay) => relay.RunAsync(7))).ResultAsync()));

        output.WriteLine($"{record} {method}");
        Assert.InRange(record, 1_000, 47_000);
        Assert.InRange(method, 1_000, 168_000);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_delayed_job_keeps_little_memory()
    {
        const int Jobs = 20_000;
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTasks<Echo>());

        // The first ones open the buckets.
        var before = await StoreAsync();
        var each = (await StoreAsync() - before) / Jobs;

        output.WriteLine($"{each}");
        Assert.True(each <= 1_200, $"A delayed job keeps {each} bytes.");

        async Task<long> StoreAsync()
        {
            var delayed = new JobOptions { Delay = TimeSpan.FromDays(1) };
            await Parallel.ForAsync(0, Jobs, new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (at, cancel) =>
                await app.Client.EnqueueAsync((Echo echo) => echo.RunAsync(at), delayed, cancel));
            await Task.Delay(TimeSpan.FromSeconds(2));
            return GC.GetTotalMemory(forceFullCollection: true);
        }
    }

    private static Task<long> BytesOfJobAsync(SwimClient client, Func<string, JobOptions> optionsOf) => BytesOfAsync(async number =>
    {
        var job = await client.EnqueueAsync(static (Echo echo) => echo.RunAsync(7), optionsOf($"own-{number}"));
        Assert.Equal(7, await job.ResultAsync());
    });

    private static async Task<long> BytesOfAsync(Func<int, Task> runOne)
    {
        var costs = new List<long>();
        while (costs.Count < Rounds * JobsOfRound)
        {
            var before = GC.GetTotalAllocatedBytes(true);
            await runOne(costs.Count);
            costs.Add(GC.GetTotalAllocatedBytes(true) - before);
        }

        return costs.Order().ElementAt(costs.Count / 4);
    }

    private static async Task<double> IdleBytesPerSecondAsync()
    {
        var rates = new List<double>();
        while (rates.Count < IdleSamples)
        {
            var (start, bytes) = (Stopwatch.GetTimestamp(), GC.GetTotalAllocatedBytes(true));
            await Task.Delay(TimeSpan.FromMilliseconds(500));
            rates.Add((GC.GetTotalAllocatedBytes(true) - bytes) / Stopwatch.GetElapsedTime(start).TotalSeconds);
        }

        return rates.Min();
    }

    private static void AddHandler(SwimBuilder swim) => swim.AddTask("cost:noop", static () => Task.FromResult(1));

    private static string SeedOf(TestApp app) =>
        $"Swim:Node:Seeds={app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0]}";

    private async Task<(Cost Cost, TimeSpan Duration)> RunRoundAsync(SwimClient client)
    {
        var start = Stopwatch.GetTimestamp();
        var (records, messages, bytes) = (Volatile.Read(ref _records), Volatile.Read(ref _messages), GC.GetTotalAllocatedBytes(true));
        for (var job = 0; job < JobsOfRound; job++)
            Assert.Equal(WorkflowState.Succeeded, (await client.RunAsync(new() { Document = Job, InputJson = $"{job}" })).State);
        var allocated = GC.GetTotalAllocatedBytes(true) - bytes;
        var cost = new Cost(Volatile.Read(ref _records) - records, Volatile.Read(ref _messages) - messages, allocated);
        return (cost, Stopwatch.GetElapsedTime(start));
    }

    private MeterListener Listen()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, own) =>
            {
                if (instrument.Name is "swim_log_records_total" or "swim_peer_frames_sent_total") own.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, count, _, _) =>
            Interlocked.Add(ref instrument.Name == "swim_log_records_total" ? ref _records : ref _messages, count));
        listener.Start();
        return listener;
    }

    private sealed record Cost(double Records, double Messages, double Bytes);

    public sealed class Echo
    {
        [SwimTask("cost:echo")]
        public Task<int> RunAsync(int number) => Task.FromResult(number);

        [SwimTask("cost:wrap", Timeout = "5m", HeartbeatTimeout = "1m")]
        public Task<Wrapped> WrapAsync(int number) => Task.FromResult(new Wrapped(number));
    }

    public sealed record Wrapped(int Number);

    public sealed class Relay(WorkflowContext wf)
    {
        [SwimWorkflow("relay")]
        public async Task<int> RunAsync(int number) => await wf.CallAsync((Echo echo) => echo.RunAsync(number));
    }
}
