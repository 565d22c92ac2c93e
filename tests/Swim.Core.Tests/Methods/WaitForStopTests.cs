using Swim.Core.Contract;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class WaitForStopTests
{
    private static readonly DecisionCommand CancelFirst = new(CommandKind.Cancel, 1);

    [Fact]
    public void By_default_the_next_call_does_not_wait_for_a_cancelled_handler()
    {
        var (run, _) = CancelDuring(Call(1));

        run.Decide(CancelFirst, Call(2));

        Assert.NotNull(run.TryTake("step", 1_000));
    }

    [Theory, InlineData(1), InlineData(3)]
    public void The_next_call_waits_until_the_handler_has_returned(int nodes)
    {
        var (run, handler) = CancelDuring(Call(1) with { WaitsForStop = true }, nodes);

        run.Decide(CancelFirst, Call(2));

        Assert.Null(run.TryTake("step", 30_000));
        run.Fail(handler, "STOPPED");
        Assert.NotNull(run.TryTake("step", 1_000));
    }

    [Fact]
    public void A_handler_that_never_returns_is_awaited_for_ten_minutes()
    {
        var (run, _) = CancelDuring(Call(1) with { WaitsForStop = true });

        run.Decide(CancelFirst, Call(2));

        Assert.Null(run.TryTake("step", 590_000));
        Assert.NotNull(run.TryTake("step", 20_000));
    }

    [Fact]
    public void A_late_success_is_compensated_before_the_run_ends()
    {
        var (run, handler) = CancelDuring(Call(1, hasUndo: true) with { WaitsForStop = true }, nodes: 3);
        run.Decide(CancelFirst, new DecisionCommand(CommandKind.Cancelled));
        run.Cluster.RunFor(30_000);

        run.Succeed(handler, "7");

        Assert.NotNull(run.TryTake("undo"));
        Assert.Empty(run.Cluster.Notices.OfType<WorkflowEnded>());
    }

    private static (HandRun Run, Given Handler) CancelDuring(DecisionCommand call, int nodes = 1)
    {
        var run = new HandRun(nodes);
        run.Decide(call);
        var handler = run.Take("step");
        run.Cluster.Ask(1, new CancelCommand("default", run.Id));
        return (run, handler);
    }
}
