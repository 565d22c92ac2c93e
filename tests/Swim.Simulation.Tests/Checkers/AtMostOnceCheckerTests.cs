using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>A second start with the same idempotency key is a violation, unless the manual allows it for that run.</summary>
public sealed class AtMostOnceCheckerTests : IObserver
{
    private const string Job = """{"tasks":[{"id":"a","at_most_once":true,"tool":"builtin:delay","arguments":{"ms":3000}}]}""";

    private const string TwoLoops = """
        {"tasks":[{"id":"a","foreach":[1],"tasks":[{"id":"pay","at_most_once":true,"tool":"builtin:echo","arguments":{"value":1}}]},
                  {"id":"b","foreach":[1],"tasks":[{"id":"pay","at_most_once":true,"tool":"builtin:echo","arguments":{"value":1}}]}]}
        """;

    private readonly List<StartTask> _starts = [];
    private readonly SealingCluster _cluster = new(nodes: 3, adjust: static world =>
    {
        world.Archiving = null;
        world.Retention = ForgetScenario.Options;
    });

    private readonly AtMostOnceChecker _checker;

    public AtMostOnceCheckerTests()
    {
        _cluster.Simulator.CollectEvidence();
        _checker = new AtMostOnceChecker(_cluster.Simulator);
        _cluster.Simulator.World.Observers.Add(_checker);
        _cluster.Simulator.World.Observers.Add(this);
    }

    private string? Violation => _checker.FindViolation(_cluster.Simulator);

    [Fact]
    public void Tasks_of_different_children_must_not_start_with_one_key()
    {
        Submit(TwoLoops, seconds: 1);
        Assert.Equal((2, null), (_starts.DistinctBy(static start => start.Attempt.Workflow).Count(), Violation));
        _checker.OnTaskEnded(0, _starts[1], new AttemptOutcome(AttemptOutcomeKind.Failed, default, TaskFailure.None, 0, 0));

        _checker.OnTaskStarted(0, _starts[1] with { Call = _starts[0].Call });

        Assert.Contains("the same idempotency key", Violation, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_deletion_is_no_excuse()
    {
        Assert.IsType<Operated>(_cluster.Ask(new DeleteCommand("default", Submit(Job, seconds: 5))));

        _checker.OnTaskStarted(0, Assert.Single(_starts));

        Assert.NotNull(Violation);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_run_that_reuses_a_released_key_is_excused()
    {
        Assert.IsType<Operated>(_cluster.Ask(new DeleteCommand("default", Submit(Job, seconds: 5))));

        for (var tries = 0; tries < 60 && _starts.Count == 1; tries++) Submit(Job, seconds: 5);

        AssertExcusedOnce(Excuse.RepeatedAfterKeyRelease);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_manual_retry_excuses_one_more_start()
    {
        var id = Submit(Job, seconds: 1);
        Assert.IsType<CancelAccepted>(_cluster.Ask(new CancelCommand("default", id)));
        _cluster.Run(1);

        Assert.IsType<Operated>(_cluster.Ask(new RetryCommand("default", id) { RequestId = "retry" }));
        _cluster.Run(1);

        AssertExcusedOnce(Excuse.RepeatedByManualRetry);
    }

    void IObserver.OnTaskStarted(int node, StartTask task) => _starts.Add(task);

    private WorkflowId Submit(string document, double seconds)
    {
        var id = Assert.IsType<Submitted>(_cluster.Ask(SealingCluster.Submission("k", document))).Id;
        _cluster.Run(seconds);
        return id;
    }

    private void AssertExcusedOnce(Excuse excuse)
    {
        Assert.Equal((2, null), (_starts.Count, Violation));
        Assert.Equal([excuse.Name], _cluster.Simulator.Excuses.ByName.Keys);
        _checker.OnTaskStarted(0, _starts[1]);
        Assert.NotNull(Violation);
    }
}
