using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>A job is cancelled after its node has restarted, and before the worker that still runs it has reconnected.</summary>
public sealed class CancellationAfterRestartTests
{
    private const string Document = """{"tasks":[{"id":"job","tool":"a:b","concurrency":"books"}]}""";

    private static readonly ServedPool Pool = new("a", 2, [new HandlerOffer("a:b", 1, TimeSpan.FromHours(1), default)]);

    private readonly SubmitCommand _job = KernelCluster.Submission(Document);
    private readonly List<string> _tokens = [];
    private KernelCluster _cluster = null!;
    private int _planner;
    private int _executor;

    private WorkflowState State => Assert.IsType<Shown>(_cluster.Ask(_planner, new GetCommand("default", _job.Id, default))).View.State;

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public void The_job_keeps_its_key_until_its_worker_has_reconnected_and_stopped_it(int nodes, bool plannerKnowsOfRestart)
    {
        CancelAfterRestart(nodes, plannerKnowsOfRestart);
        _cluster.Ask(_planner, KernelCluster.Submission(Document, key: "next"));
        Assert.False(State.IsTerminal());

        _cluster.Heal();
        _cluster.Say(_executor, 2, new WorkerHello("w", [Pool], [], [_tokens[0]]));
        _cluster.RunFor(2_000);
        Assert.False(State.IsTerminal());
        Assert.Single(_tokens);

        _cluster.Say(_executor, 2, new ResultInput(_tokens[0], AttemptOutcomeKind.Stopped, default, TaskFailure.None));
        _cluster.RunUntil(() => _tokens.Count > 1, 30_000);
        Assert.Equal(WorkflowState.Cancelled, State);
        Assert.Equal(2, _tokens.Count);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public void The_job_is_cancelled_when_the_lease_of_a_missing_worker_expires(int nodes, bool plannerKnowsOfRestart)
    {
        CancelAfterRestart(nodes, plannerKnowsOfRestart);
        Assert.False(State.IsTerminal());

        _cluster.Heal();
        _cluster.RunFor((int)WorkerTiming.Lease.TotalMilliseconds);

        Assert.Equal(WorkflowState.Cancelled, State);
    }

    private void CancelAfterRestart(int nodes, bool plannerKnowsOfRestart)
    {
        _cluster = new(nodes) { OnAssigned = (_, assignment) => _tokens.Add(assignment.Token) };
        _cluster.RunFor(1_000);
        _planner = (int)_cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(_job.Id.Place))[0].Value;
        _executor = (_planner % nodes) + 1;
        _cluster.Say(_executor, 1, new WorkerHello("w", [Pool], [], []));
        _cluster.RunFor(1_000);
        _cluster.Ask(_planner, _job);
        _cluster.RunUntil(() => _tokens.Count > 0, 10_000);
        Assert.Single(_tokens);

        _cluster.Silence(_executor);
        _cluster.Reboot(_executor, toldTo: plannerKnowsOfRestart ? null : [_executor]);
        _cluster.RunFor(500);
        _cluster.Ask(_planner, new CancelCommand("default", _job.Id));
        _cluster.RunFor(3_000);
    }
}
