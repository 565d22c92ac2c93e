using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class SignalIsolationTests
{
    [Fact]
    public void An_older_worker_cannot_continue_a_run_that_isolates_its_signals()
    {
        var run = new HandRun(raisesLevel: true) { Isolates = true };
        run.Decide(Wait(1, "go"));
        run.Signal("go", "1");

        run.Isolates = false;
        run.Decide(Return());
        Assert.Equal("WORKER_TOO_OLD", run.Status.BlockedCode);

        run.Isolates = true;
        run.Decide(Return());
        Assert.Equal(WorkflowState.Succeeded, run.View.State);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_run_that_has_started_on_an_older_worker_or_below_level_7_keeps_its_rules(bool isWorkerOld)
    {
        var run = new HandRun(raisesLevel: isWorkerOld) { Isolates = !isWorkerOld };
        run.Decide(Wait(1, "go"));
        Assert.IsType<LevelAccepted>(run.Cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        run.Cluster.RunFor(3_000);
        run.Signal("go", "1");

        Assert.False(run.Take("method").Request.MayIsolate);
    }
}
