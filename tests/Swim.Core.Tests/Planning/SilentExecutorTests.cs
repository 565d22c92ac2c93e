using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>An executor is up, but its heartbeats do not reach the planner for longer than a lease.</summary>
public sealed class SilentExecutorTests
{
    [Fact]
    public void A_task_that_may_run_only_once_keeps_running_and_succeeds()
    {
        var cluster = new KernelCluster(2);
        var job = KernelCluster.Submission(Loose.Json("{tasks: [{id: a, after(20000, 1), at_most_once: true}]}"));
        var planner = (int)cluster.Replicas.Values.First().Placement!.ActingOwners(job.Bucket)[0].Value;
        // The task must run on the other node, because a node's messages to itself are never lost.
        cluster.SetDraining(planner, true);
        Assert.IsType<Submitted>(cluster.Ask(planner, job));
        cluster.RunFor(2_000);

        cluster.Loses = static send => PeerBatch.PartsOf(send.Message).Any(static part => part is AttemptsRunning);
        cluster.RunFor(15_000);

        Assert.Equal(TaskState.Running, State());
        cluster.RunFor(5_000);
        Assert.Equal((TaskState.Succeeded, 1), (State(), cluster.Started));

        TaskState State() => Assert.IsType<Shown>(cluster.Ask(planner, new GetCommand("default", job.Id, default))).View.Tasks[0].State;
    }
}
