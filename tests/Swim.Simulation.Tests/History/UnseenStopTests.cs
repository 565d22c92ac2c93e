using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Simulation.Faults;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>A node runs an attempt and restarts twice while the other members are down. They then return and take over.</summary>
public sealed class UnseenStopTests
{
    private const string Slow = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":600000}}]}""";

    [Theory]
    [InlineData(true, LossPolicy.Stopped)]
    [InlineData(false, "LOST")]
    public void Members_that_were_down_tell_a_graceful_shutdown_from_a_crash(bool isGraceful, string code)
    {
        var cluster = new SealingCluster(3);
        var job = Enumerable.Range(0, 100).Select(static key => SealingCluster.Submission($"job-{key}", Slow) with { Key = "" })
            .First(submit => cluster.Simulator.Owners.Of(submit.Id).First().Index != 0);
        var deploy = new DeployFault(0, TimeSpan.FromSeconds(1));
        cluster.Simulator.Inflict(new CrashFault(1, LosesPower: false));
        cluster.Simulator.Inflict(new CrashFault(2, LosesPower: false));
        cluster.Run(15);

        // The others never hear of the process that runs the attempt.
        cluster.Simulator.Inflict(deploy);
        cluster.Run(5);
        Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(2);
        Assert.Equal(TaskState.Running, TaskOf(cluster, job).State);
        if (isGraceful) cluster.Simulator.Inflict(deploy);
        else cluster.Restart();
        cluster.Run(5);
        cluster.Simulator.Inflict(deploy);
        cluster.Run(5);

        cluster.Simulator.Inflict(new RestartFault(1));
        cluster.Simulator.Inflict(new RestartFault(2));
        cluster.Run(10);

        Assert.Equal(code, Assert.Single(TaskOf(cluster, job).Attempts).Failure.Code);
    }

    private static TaskView TaskOf(SealingCluster cluster, SubmitCommand job) =>
        Assert.IsType<Shown>(cluster.Ask(SealingCluster.Get(job.Id))).View.Tasks[0];
}
