using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Methods;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>The effects of tasks whose failure a document tolerates.</summary>
public sealed class ToleratedFailureTests
{
    private const string Document = """
        {"tasks":[{"id":"orders","foreach":[1],"complete":{"tolerate":1},"rollback":"together","tasks":[
          {"id":"charge","tool":"a:step","timeout_ms":1000,"retry":{"max_attempts":1},"compensate":{"tool":"a:undo"}}]}]}
        """;

    [Theory, InlineData(1), InlineData(3)]
    public void A_timeout_is_unknown_until_its_late_success_makes_it_stray(int nodes)
    {
        var run = new HandRun(nodes, Document, raisesLevel: true);
        var charge = run.Take("step");
        run.Cluster.RunFor(60_000);
        Assert.Equal(WorkflowState.Succeeded, run.View.State);
        Assert.Equal(EffectStanding.Unknown, Assert.Single(EffectsOf(run)).Standing);

        run.Succeed(charge, "7");

        Assert.Null(run.TryTake("undo"));
        Assert.Equal(RollbackView.StrayCode, Assert.Single(EffectsOf(run)).Code);
        Assert.IsType<Operated>(run.Cluster.Ask(1, new WaiveCommand("default", run.Id, "")));
        Assert.Empty(EffectsOf(run));
    }

    [Fact]
    public void A_manual_retry_that_succeeds_withdraws_the_report()
    {
        var run = new HandRun(1, Document, raisesLevel: true);
        run.Fail(run.Take("step"), "TIMEOUT");
        Assert.Single(EffectsOf(run));

        Assert.IsType<Operated>(run.Cluster.Ask(1, new RetryCommand("default", run.Id, "orders")));
        run.Succeed(run.Take("step"), "7");

        Assert.Equal(WorkflowState.Succeeded, run.View.State);
        Assert.Empty(EffectsOf(run));
    }

    [Theory, InlineData("DECLINED", true), InlineData("TIMEOUT", false)]
    public void Nothing_is_reported_for_an_answer_or_below_level_7(string code, bool raisesLevel)
    {
        var run = new HandRun(1, Document, raisesLevel: raisesLevel);

        run.Fail(run.Take("step"), code);

        Assert.Equal(WorkflowState.Succeeded, run.View.State);
        Assert.Empty(EffectsOf(run));
    }

    private static IReadOnlyList<EffectView> EffectsOf(HandRun run) => run.View.Facts?.Rollback?.Effects ?? [];
}
