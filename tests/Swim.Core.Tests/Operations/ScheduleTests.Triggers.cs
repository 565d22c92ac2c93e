using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Runs that are triggered by hand, and the overlap policy.</content>
public sealed partial class ScheduleTests
{
    private WorkflowCells Stored => _cluster.Replicas.Values.First().Held.SelectMany(static bucket => bucket.Workflows)
        .Single(static one => one.Id == Command(default).Id);

    [Theory]
    [InlineData(OverlapPolicy.Skip, false, "7 10 20", 0)]
    [InlineData(OverlapPolicy.Skip, true, "7 20", 0)]
    [InlineData(OverlapPolicy.Queue, true, "7 10@13 20", 0)]
    [InlineData(OverlapPolicy.CancelRunning, false, "7 10 20", 0)]
    [InlineData(OverlapPolicy.CancelRunning, true, "7 10 20", 1)]
    [InlineData(OverlapPolicy.Allow, true, "7 10 20", 0)]
    internal void A_tick_answers_a_triggered_run_only_if_that_counts(OverlapPolicy overlap, bool counts, string runs, int stops)
    {
        Save(EveryTen with { Overlap = overlap }, takesMs: 6_000);
        Until(7);
        Trigger("a", counts);
        Until(25);
        Assert.Equal((runs, stops), (Runs, _cluster.StopsMs.Count));
    }

    [Fact]
    public void The_last_run_and_each_triggered_one_count_until_their_own_end()
    {
        Save(EveryTen, takesMs: 35_000);
        Until(12);
        var first = Trigger("a");
        Until(24);
        _cluster.Ask(_door, new CancelCommand("default", first.Id));
        Until(41);
        Trigger("b");
        _cluster.Ask(_door, new CancelCommand("default", Trigger("c").Id));
        Until(85);
        Assert.Equal([10, 12, 41, 80], Ticks.Distinct());
        Assert.Empty(TriggeredRuns.Of(Stored));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_triggered_run_still_counts_after_the_loss_of_a_node(int node)
    {
        Save(EveryTen, takesMs: 100_000);
        Trigger("a");
        _cluster.Kill(node);
        _door = (node % 3) + 1;
        Until(35);
        Assert.Equal((1, 3), (Ticks.Max(), Progress.Skipped));
    }

    [Fact]
    public void Many_triggers_share_a_few_cells_and_the_newest_count()
    {
        Save(EveryTen with { Overlap = OverlapPolicy.Allow });
        var runs = Enumerable.Range(0, 40).Select(number => Trigger($"{number}").Id).ToList();
        Assert.True(Trigger("39").Existing);
        Until(5);
        Assert.Equal(runs.TakeLast(TriggeredRuns.Max).Order(), TriggeredRuns.Of(Stored).Order());
        Assert.Equal(TriggeredRuns.Max, Stored.OfKind(CellKind.TriggeredRun).Count());
    }

    [Fact]
    public void A_new_schedule_does_not_wait_for_the_triggered_run_of_a_deleted_one()
    {
        Save(EveryTen, takesMs: 100_000);
        Trigger("a");
        Do(ScheduleAction.Delete);
        Save(EveryTen);
        Until(15);
        Assert.Equal("1 10", Runs);
    }

    [Fact]
    public void Every_node_reports_replaced_headers()
    {
        Save(EveryTen);
        var previous = Array.Empty<byte>();
        for (var node = 1; node <= 3; node++)
        {
            var headers = System.Text.Encoding.UTF8.GetBytes($$"""{"tenant":"{{node}}"}""");
            var replace = Saving(EveryTen, 0) with { Action = ScheduleAction.Replace, Options = new SubmissionOptions { Headers = headers } };

            Assert.Equal(previous, Assert.IsType<ScheduleShown>(_cluster.Ask(node, replace)).ReplacedOptions?.Headers.ToArray());
            previous = headers;
        }
    }

    private Submitted Trigger(string request, bool counts = true) => Assert.IsType<Submitted>(
        _cluster.Ask(_door, Command(ScheduleAction.Trigger) with { RequestId = request, CountsForOverlap = counts }));
}
