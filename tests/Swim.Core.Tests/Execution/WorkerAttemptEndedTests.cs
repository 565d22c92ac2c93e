using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>A cluster reports the end of a worker's attempt once, whatever happens to the worker's connection.</summary>
public sealed class WorkerAttemptEndedTests
{
    private const int AfterLeaseMs = 15_000;

    private static readonly ServedPool Pool = new("a", 1, [new HandlerOffer("a:b", 2, TimeSpan.FromHours(1), default)]);

    private readonly KernelCluster _cluster;
    private readonly List<string> _tokens = [];
    private (int Node, long Number) _connection;

    public WorkerAttemptEndedTests()
    {
        _cluster = new(3) { OnAssigned = (_, assignment) => _tokens.Add(assignment.Token) };
        _cluster.RunFor(1_000);
        Connect(1);
        _cluster.Ask(1, KernelCluster.Submission("""{"tasks":[{"id":"job","tool":"a:b","retry":{"backoff_ms":600000}}]}"""));
        _cluster.RunUntil(() => _tokens.Count > 0, 10_000);
    }

    private WorkerAttemptEnded OnlyEnd => Assert.Single(_cluster.Notices.OfType<WorkerAttemptEnded>());

    [Fact]
    [Trait("Counter", "swim_attempts_lost_total")]
    public void An_attempt_that_is_lost_with_its_worker_has_stopped()
    {
        Say(new WorkerGone());
        _cluster.RunFor(AfterLeaseMs);

        Assert.Equal(AttemptOutcomeKind.Stopped, OnlyEnd.Kind);
        Assert.False(Assert.Single(_cluster.Notices.OfType<AttemptLost>()).WasStopped);
    }

    [Theory]
    [InlineData(1, 0, AttemptOutcomeKind.Succeeded)]
    [InlineData(2, 0, AttemptOutcomeKind.Succeeded)]
    [InlineData(2, 0, AttemptOutcomeKind.Failed)]
    [InlineData(2, AfterLeaseMs, AttemptOutcomeKind.Succeeded)]
    internal void An_attempt_whose_worker_reconnects_ends_once_with_its_whole_duration(int node, int runsOnMs, AttemptOutcomeKind kind)
    {
        _cluster.RunFor(3_000);
        Reconnect(node);
        _cluster.RunFor(runsOnMs);
        End(kind);

        Assert.Equal(kind, OnlyEnd.Kind);
        Assert.InRange(OnlyEnd.Took.TotalMilliseconds, 3_000 + runsOnMs, 4_000 + runsOnMs);
    }

    [Fact]
    public void An_attempt_that_returns_to_its_first_node_ends_there()
    {
        Reconnect(2);
        _cluster.RunFor(AfterLeaseMs);
        Reconnect(1);
        End(AttemptOutcomeKind.Succeeded);

        Assert.Equal(AttemptOutcomeKind.Succeeded, OnlyEnd.Kind);
    }

    [Fact]
    public void A_result_that_is_repeated_after_it_was_stored_is_not_reported_again()
    {
        End(AttemptOutcomeKind.Succeeded);
        Reconnect(1);
        End(AttemptOutcomeKind.Succeeded);

        Assert.Equal(AttemptOutcomeKind.Succeeded, OnlyEnd.Kind);
    }

    private void Connect(int node)
    {
        _connection = (node, _connection.Number + 1);
        Say(new WorkerHello("w", [Pool], [], [.. _tokens]));
        _cluster.RunFor(100);
    }

    private void Reconnect(int node)
    {
        Say(new WorkerGone());
        _cluster.RunFor(10);
        Connect(node);
    }

    private void End(AttemptOutcomeKind kind)
    {
        Say(kind == AttemptOutcomeKind.Succeeded
            ? new ResultInput(_tokens[0], kind, "1"u8.ToArray(), TaskFailure.None)
            : new ResultInput(_tokens[0], kind, default, new TaskFailure("NO", "", true)));
        _cluster.RunFor(AfterLeaseMs);
    }

    private void Say(WorkerInput input) => _cluster.Say(_connection.Node, _connection.Number, input);
}
