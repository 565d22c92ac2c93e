using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>A job is cancelled after its node has restarted, and before the worker that still runs it has reconnected.</summary>
public sealed class CancellationAfterRestartTests
{
    private static readonly ServedPool Pool = new("a", 1, [new HandlerOffer("a:b", 1, TimeSpan.FromHours(1), default)]);

    private readonly KernelCluster _cluster = new(1);
    private readonly SubmitCommand _job = KernelCluster.Submission("""{"tasks":[{"id":"job","tool":"a:b"}]}""");
    private string _token = "";

    public CancellationAfterRestartTests()
    {
        _cluster.OnAssigned = (_, assignment) => _token = assignment.Token;
        _cluster.Say(1, 1, new WorkerHello("w", [Pool], [], []));
        _cluster.RunFor(1_000);
        _cluster.Ask(1, _job);
        _cluster.RunUntil(() => _token.Length > 0, 10_000);
        _cluster.Kill(1);
        _cluster.Reboot(1);
        _cluster.RunFor(500);
        _cluster.Ask(1, new CancelCommand("default", _job.Id));
        _cluster.RunFor(3_000);
    }

    private WorkflowState State => Assert.IsType<Shown>(_cluster.Ask(1, new GetCommand("default", _job.Id, default))).View.State;

    [Fact]
    public void The_job_stays_open_until_its_worker_has_reconnected_and_stopped_it()
    {
        Assert.False(State.IsTerminal());

        _cluster.Say(1, 2, new WorkerHello("w", [Pool], [], [_token]));
        _cluster.RunFor(500);
        Assert.False(State.IsTerminal());

        _cluster.Say(1, 2, new ResultInput(_token, AttemptOutcomeKind.Stopped, default, TaskFailure.None));
        _cluster.RunFor(500);
        Assert.Equal(WorkflowState.Cancelled, State);
    }

    [Fact]
    public void The_job_is_cancelled_when_the_lease_of_a_missing_worker_expires()
    {
        Assert.False(State.IsTerminal());

        _cluster.RunFor((int)WorkerTiming.Lease.TotalMilliseconds);

        Assert.Equal(WorkflowState.Cancelled, State);
    }
}
