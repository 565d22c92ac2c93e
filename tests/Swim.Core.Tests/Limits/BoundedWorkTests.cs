using System.Diagnostics;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;
using Xunit.Abstractions;

namespace Swim.Core.Tests.Limits;

/// <summary>
/// No document makes one call of the core, or one reading, do unbounded work. Work is counted in allocated bytes, which do not depend on
/// the machine. The limit of time is only for loops that allocate nothing. <c>SWIM_COSTLY_SEED</c> draws other sizes.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class BoundedWorkTests(ITestOutputHelper output)
{
    private const long AllocatedMax = 3L << 29;
    private const int CostlyCallsMax = 6;
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(60);
    private static readonly ulong Seed = ulong.TryParse(Environment.GetEnvironmentVariable("SWIM_COSTLY_SEED"), out var seed) ? seed : 1;

    private (long Bytes, TimeSpan Time) _worst;
    private int _costlyCalls;

    public static TheoryData<string> ToRun => [.. CostlyDocuments.ToRun.Keys];

    public static TheoryData<string> ToRead => [.. CostlyDocuments.ToRead.Keys];

    [Theory]
    [MemberData(nameof(ToRun))]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public void One_call_of_the_core_does_bounded_work(string shape)
    {
        var costly = CostlyDocuments.ToRun[shape](new CostlyDocuments(StableHash.Of(shape, Seed)));
        var reading = Read(costly);
        Assert.True(reading.TryGet(out var read), string.Join('\n', reading.Errors));
        var (definition, input) = (CanonicalWorkflow.Write(read), Encoding.UTF8.GetBytes(costly.Input));
        Assert.Null(CanonicalWorkflow.CheckSize(definition, input));
        var id = WorkflowId.FromKey("default", "k", definition, input);
        var node = new KernelCluster(1, slots: 1_000, adjust: static (_, usual) => usual with { MemoryBytes = 1L << 30 })
        {
            Call = Measure,
        };
        node.RunFor(1_000);

        Measure(() => node.Begin(1, new SubmitCommand(id, "default", "k", definition, input, AckLevel.K)));
        if (costly.Events > 0) node.RunFor(100);
        for (var sent = 0; sent < costly.Events; sent++) node.Begin(1, new SignalCommand("default", id, "e", $"{sent}", "1"u8.ToArray()));
        node.RunUntil(() => _costlyCalls >= CostlyCallsMax, 3_000);

        var get = 0L;
        Measure(() => get = node.Begin(1, new GetCommand("default", id, TimeSpan.Zero)));
        node.RunUntil(() => node.AnswerTo(get) is not null, 3_000);
        Assert.IsType<Shown>(node.AnswerTo(get));
        output.WriteLine($"worst call: {_worst.Bytes >> 20} MiB, {_worst.Time.TotalSeconds:0.00} s");
    }

    [Theory]
    [MemberData(nameof(ToRead))]
    [Trait("Speed", "Long")]
    public void One_reading_does_bounded_work(string shape)
    {
        var costly = CostlyDocuments.ToRead[shape](new CostlyDocuments(StableHash.Of(shape, Seed)));
        Measure(() => Assert.Contains(costly.Refusal, Read(costly).Errors[0].Message, StringComparison.Ordinal));
        output.WriteLine($"reading: {_worst.Bytes >> 20} MiB, {_worst.Time.TotalSeconds:0.00} s");
    }

    private static WorkflowReading Read(Costly costly)
    {
        var tree = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(costly.Document));
        Assert.True(tree.TryGet(out var root, out var error), $"{error}");
        return WorkflowReader.Read(root);
    }

    private void Measure(Action call)
    {
        var (allocated, began) = (GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
        call();
        var (bytes, time) = (GC.GetAllocatedBytesForCurrentThread() - allocated, Stopwatch.GetElapsedTime(began));
        Assert.True(bytes <= AllocatedMax && time <= TimeMax, $"seed {Seed}: one call allocated {bytes >> 20} MiB in {time}");
        _worst = (Math.Max(_worst.Bytes, bytes), time > _worst.Time ? time : _worst.Time);
        if (bytes > 8 << 20) _costlyCalls++;
    }
}
