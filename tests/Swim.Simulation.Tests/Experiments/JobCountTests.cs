using Swim.Simulation.Experiments;
using Xunit;
using Xunit.Abstractions;

namespace Swim.Simulation.Tests.Experiments;

/// <summary>
/// Limits what a job costs as the cluster grows. The counts are deterministic, and each limit is about 15% above its count. A test prints
/// its counts, so that you can lower the limits after an improvement.
/// </summary>
public sealed class JobCountTests(ITestOutputHelper output)
{
    // The limit for what is counted as zero.
    private const double Rare = 0.02;

    private static readonly TimeSpan EmptyHandler = TimeSpan.FromMicroseconds(50);

    // The columns are the nodes, and then the limits for messages, writes, syncs, forwards and remote dispatches.
    [Theory]
    [InlineData(3, 0.61, 0.36, 0.33, Rare, Rare)]
    [InlineData(6, 0.84, 0.63, 0.54, Rare, Rare)]
    [InlineData(12, 1.5, 1.28, 1.09, Rare, Rare)]
    [Trait("Speed", "Long")]
    public void Jobs_of_64_callers_stay_within_their_limits(
        int nodes, double messages, double writes, double syncs, double forwards, double dispatches) =>
        AssertWithin(new(messages, writes, syncs, forwards, dispatches), Count(nodes, TimedHandlers.Job, callers: 64, workflows: 1_500));

    [Theory]
    [InlineData(3, 5.0, 4.7, 4.5, Rare, Rare)]
    [InlineData(6, 5.1, 4.8, 4.5, Rare, Rare)]
    [InlineData(12, 5.3, 5.0, 4.6, Rare, Rare)]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void Jobs_of_one_caller_stay_within_their_limits(
        int nodes, double messages, double writes, double syncs, double forwards, double dispatches) =>
        AssertWithin(new(messages, writes, syncs, forwards, dispatches), Count(nodes, TimedHandlers.Job, callers: 1, workflows: 300));

    // The first two columns are the callers and the runs.
    [Theory]
    [InlineData(64, 320, 4.8, 2.1, 2.6, Rare, Rare)]
    [InlineData(1, 50, 37.6, 22.8, 32.3, Rare, Rare)]
    [Trait("Speed", "Long")]
    public void Five_step_methods_on_three_nodes_stay_within_their_limits(
        int callers, int runs, double messages, double writes, double syncs, double forwards, double dispatches) =>
        AssertWithin(new(messages, writes, syncs, forwards, dispatches), Count(3, TimedHandlers.Method, callers, runs));

    private static JobCounts Count(int nodes, byte[] document, int callers, int workflows)
    {
        var trial = new EmbeddedTrial(seed: 1, nodes, EmptyHandler);

        // The planners first have to learn that the handlers are short.
        trial.Run(document, callers, workflows / 5);
        return trial.Run(document, callers, workflows);
    }

    private void AssertWithin(JobCounts limits, JobCounts counts)
    {
        output.WriteLine($"{counts}");
        Assert.Multiple(
            () => Check("messages", counts.Messages, limits.Messages),
            () => Check("network writes", counts.Writes, limits.Writes),
            () => Check("syncs", counts.Syncs, limits.Syncs),
            () => Check("forwards", counts.Forwards, limits.Forwards),
            () => Check("remote dispatches", counts.Dispatches, limits.Dispatches));

        // Replication needs both, so a zero would mean that the counting is broken.
        Assert.True(counts is { Writes: > 0, Syncs: > 0 }, $"{counts}");

        static void Check(string name, double count, double limit) =>
            Assert.True(count <= limit, $"A workflow needs {count:F3} {name}, and the limit is {limit}.");
    }
}
