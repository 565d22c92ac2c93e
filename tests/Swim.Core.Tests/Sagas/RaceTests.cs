using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>The effects of the elements that a completion rule doesn't need.</summary>
public sealed class RaceTests
{
    // Each element holds a room and pays for it at once, and is confirmed after its own time.
    private const string Booking = """
        {tasks: [{id: hotels, foreach: [3000, 1000, 9000], complete: RULE, rollback: together, tasks: [
          {id: hold, echo(1), compensate: {echo([release, $ITEM])}},
          {id: pay, depends_on: [hold], echo(2), compensate: {echo([refund, $ITEM])}},
          {id: confirm, depends_on: [pay], after($ITEM, 3)}]}]}
        """;

    private readonly List<(string Act, string Of)> _undone = [];

    [Theory, InlineData(1, "first", "3000 9000"), InlineData(3, "first", "3000 9000"), InlineData(1, "{at_least: 2}", "9000")]
    [InlineData(1, "all", "")]
    public void The_losers_are_compensated_in_reverse_order(int nodes, string rule, string losers)
    {
        var cluster = Start(nodes);
        Raise(cluster);
        var id = Submit(cluster, rule);

        cluster.RunFor(15_000);

        Assert.Equal(WorkflowState.Succeeded, View(cluster, id).State);
        Assert.Equal(losers, string.Join(' ', _undone.Select(static undo => undo.Of).Distinct().Order()));
        foreach (var acts in _undone.GroupBy(static undo => undo.Of, static undo => undo.Act)) Assert.Equal(["refund", "release"], acts);
    }

    [Fact]
    public void A_later_rollback_compensates_only_the_winner()
    {
        var cluster = Start(1);
        Raise(cluster);
        var id = Submit(cluster, "first");
        cluster.RunFor(5_000);
        _undone.Clear();

        Assert.IsType<Operated>(cluster.Ask(1, new RollbackCommand("default", id)));
        cluster.RunFor(5_000);

        Assert.Equal([("refund", "1000"), ("release", "1000")], _undone);
        Assert.Equal(6, View(cluster, id).Facts!.Rollback!.Effects.Count);
    }

    [Fact]
    public void A_run_that_has_started_below_level_7_keeps_its_losers()
    {
        var cluster = Start(1);
        var id = Submit(cluster, "{at_least: 2}");
        cluster.RunFor(100);
        Raise(cluster);

        cluster.RunFor(15_000);

        Assert.Equal(WorkflowState.Succeeded, View(cluster, id).State);
        Assert.Empty(_undone);
    }

    [Fact]
    public void Only_the_replica_outside_the_majority_is_compensated()
    {
        var quotes = 0;
        var cluster = Start(1, (_, value) => value == "quote" && ++quotes == 1);
        Raise(cluster);
        var id = SubmitDocument(cluster, """
            {tasks: [{id: quotes, replicas: 3, complete: majority, rollback: together, tasks: [
              {id: hold, echo(1), compensate: {echo([release, room])}},
              {id: ask, depends_on: [hold], echo(quote), retry: {max_attempts: 1}}]}]}
            """);

        cluster.RunFor(5_000);

        Assert.Equal(WorkflowState.Succeeded, View(cluster, id).State);
        Assert.Equal([("release", "room")], _undone);
    }

    // Each side's winner fails on the other side. If the run ends before the merge, the majority compensates the minority's winner.
    [Theory, InlineData(0, true), InlineData(29_000, false)]
    public void A_second_winner_is_reported_until_it_is_waived(int tailMs, bool isCompensated)
    {
        var cluster = StartSplitting(static (node, value) => value == (node == 1 ? "a" : "b"));
        var id = SubmitDocument(cluster, """
            {tasks: [{id: hotels, foreach: [a, b], complete: first, rollback: together, tasks: [
              {id: hold, echo(1), compensate: {echo([release, $ITEM])}},
              {id: pause, depends_on: [hold], after(2000, 2)},
              {id: confirm, depends_on: [pause], echo($ITEM)}]},
              {id: tail, depends_on: [hotels], after(TAIL, 3)}]}
            """.Replace("TAIL", $"{tailMs}", StringComparison.Ordinal));

        SplitAndHeal(cluster);

        Assert.Equal(isCompensated, _undone.Contains(("release", "b")));
        Assert.Equal(isCompensated, AssertStraysUntilWaived(cluster, id)[0].Message.StartsWith("It was comp", StringComparison.Ordinal));
    }

    // The first attempt of `pick` fails only on the majority's side, so the minority's result is earlier, and opens the branch.
    [Fact]
    public void The_effects_of_a_branch_that_a_merge_has_stopped_are_reported()
    {
        var cluster = StartSplitting(static (node, value) => node != 1 && value == "try 1");
        var id = SubmitDocument(cluster, """
            {tasks: [{id: common, echo(1), compensate: {echo([refund, common])}},
              {id: pause, depends_on: [common], after(2000, 2)},
              {id: pick, depends_on: [pause], echo(`try ${{ $RUN.attempt }}`), retry: {max_attempts: 2, backoff_ms: 5000}},
              {id: extra, depends_on: [pick], when: `$OUTPUT[pick] == 'try 1'`, echo(1), compensate: {echo([refund, extra])}},
              {id: ship, depends_on: [extra], wait_for: {event: never}}]}
            """);

        SplitAndHeal(cluster);

        Assert.Empty(_undone);
        Assert.Equal("extra", Assert.Single(AssertStraysUntilWaived(cluster, id)).Task);
    }

    // As above, but the minority finishes its branch. If its `pick` pauses, the majority's result is the earlier one.
    [Theory, InlineData(0), InlineData(15_000)]
    public void The_effects_of_a_branch_that_the_minority_has_finished_are_reported(int pickMs)
    {
        var cluster = StartSplitting(static (node, value) => node != 1 && value == "try 1");
        var id = SubmitDocument(cluster, """
            {tasks: [{id: pause, after(2000, 2)},
              {id: try, depends_on: [pause], echo(`try ${{ $RUN.attempt }}`), retry: {max_attempts: 2, backoff_ms: 5000}},
              {id: pick, depends_on: [try], tool: `builtin:delay`,
                arguments: {ms: `${{ $OUTPUT[try] == 'try 1' ? PICK : 0 }}`, value: `$OUTPUT[try]`}},
              {id: extra, depends_on: [pick], when: `$OUTPUT[pick] == 'try 1'`, echo(1), compensate: {echo([refund, extra])}},
              {id: more, depends_on: [extra], echo(1), compensate: {echo([refund, more])}},
              {id: common, depends_on: [more], run_if: none_failed, echo(1), compensate: {echo([refund, common])}}]}
            """.Replace("PICK", $"{pickMs}", StringComparison.Ordinal));

        SplitAndHeal(cluster);

        Assert.Empty(_undone);
        Assert.Equal(["extra", "more"], AssertStraysUntilWaived(cluster, id).Select(static stray => stray.Task).Order());
    }

    [Fact]
    public void An_element_that_only_the_replaced_side_has_run_is_reported()
    {
        var cluster = StartSplitting(static (node, value) => node != 1 && value == "try 1");
        var id = SubmitDocument(cluster, """
            {tasks: [{id: pause, after(2000, 2)},
              {id: pick, depends_on: [pause], echo(`try ${{ $RUN.attempt }}`), retry: {max_attempts: 2, backoff_ms: 5000}},
              {id: rooms, depends_on: [pick], foreach: `${{ ['both', $OUTPUT[pick] + '!'] }}`, rollback: together,
                tasks: [{id: hold, echo(1), compensate: {echo([release, $ITEM])}}]}]}
            """);

        SplitAndHeal(cluster);

        Assert.Empty(_undone);
        Assert.Single(AssertStraysUntilWaived(cluster, id));
    }

    private static void SplitAndHeal(KernelCluster cluster)
    {
        cluster.RunFor(500);
        cluster.Cut(1);
        cluster.RunFor(25_000);
        cluster.Heal();
        cluster.RunFor(45_000);
    }

    private static List<EffectView> AssertStraysUntilWaived(KernelCluster cluster, WorkflowId id)
    {
        var view = View(cluster, id);
        Assert.Equal(WorkflowState.Succeeded, view.State);
        var strays = view.Facts?.Rollback?.Effects.Where(static effect => effect.Code == RollbackView.StrayCode).ToList() ?? [];
        Assert.NotEmpty(strays);
        Assert.IsType<Operated>(cluster.Ask(1, new WaiveCommand("default", id, "")));
        cluster.RunFor(2_000);
        Assert.Equal(0, View(cluster, id).Facts?.Rollback?.Owed ?? 0);
        return strays;
    }

    private static void Raise(KernelCluster cluster)
    {
        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.V7)));
        cluster.RunFor(1_000);
    }

    private static WorkflowId Submit(KernelCluster cluster, string rule) =>
        SubmitDocument(cluster, Booking.Replace("RULE", rule, StringComparison.Ordinal));

    private static WorkflowId SubmitDocument(KernelCluster cluster, string document) =>
        Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(Loose.Json(document)))).Id;

    private static WorkflowView View(KernelCluster cluster, WorkflowId id) =>
        Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", id, TimeSpan.Zero))).View;

    // Node 1 keeps working when it is cut off.
    private KernelCluster StartSplitting(Func<int, string, bool> fails)
    {
        var cluster = Start(3, fails);
        Raise(cluster);
        cluster.CatchUp();
        return cluster;
    }

    private KernelCluster Start(int nodes, Func<int, string, bool>? fails = null)
    {
        var cluster = new KernelCluster(
            nodes, adjust: (node, usual) => node == 1 && fails is not null ? KernelCluster.DecidingAlone(node, usual) : usual)
        {
            Tool = (node, arguments) =>
            {
                if (arguments["value"] is JsonArray undo) _undone.Add(($"{undo[0]}", $"{undo[1]}"));
                return fails?.Invoke(node, $"{arguments["value"]}") == true ? ToolOutcome.Failed("NO", "No.", retryable: true) : null;
            },
        };
        cluster.RunFor(3_000);
        return cluster;
    }
}
