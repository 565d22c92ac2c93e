using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class WaitTests
{
    [Fact]
    public void An_event_is_kept_for_waits_in_children_and_the_earliest_counts()
    {
        var cluster = Submit("{id:a, wait_for:{delay:5s}}, {id:w, depends_on:[a], foreach:[x,y], wait_for:{event:`go-$ITEM`}}");
        cluster.Signal("go-y", "1");
        cluster.Signal("go-y", "2");
        var waiting = cluster.Pass(6_000).Child("w").Tasks[0];
        Assert.Equal((TaskState.Running, NodeId.None), (waiting.State, waiting.Executor));
        Assert.Equal("waits for the event 'go-x'", waiting.Progress!.Message);
        cluster.Signal("go-x", "3");
        Loose.Equal("[3,1]", cluster.End().Output);
        Assert.Empty(cluster.Starts);
    }

    [Theory]
    [InlineData("delay:40s")]
    [InlineData("time:`2023-11-14 23:14:02+01:00`")]
    public void A_wait_keeps_its_time_when_nodes_are_killed(string wait)
    {
        foreach (var survivor in new[] { 1, 2, 3 })
        {
            var cluster = Submit($"{{id:w, wait_for:{{{wait}}}}}").Pass(9_000);
            cluster.Nodes.Kill((survivor % 3) + 1);
            cluster.Door = survivor;
            Assert.InRange(cluster.End() is var end ? end.FinishedUnixMs - end.CreatedUnixMs : 0, 39_900, 40_100);
        }
    }

    [Fact]
    public void A_signal_is_stored_once_and_refused_where_nothing_can_hear_it()
    {
        var cluster = Submit("{id:w, wait_for:{event:approval}}");
        Assert.EndsWith(
            "Did you mean 'approval'?", Assert.IsType<Refused>(cluster.Signal("aproval", "1")).Message, StringComparison.Ordinal);
        Assert.InRange(Assert.IsType<Submitted>(cluster.Signal("approval", "{approved:false}", "one")).Acked, AckLevel.K, AckLevel.All);
        Assert.Equal("REJECTED", FlowCluster.StatesOf(cluster.End()));
        Assert.True(Assert.IsType<Submitted>(cluster.Signal("approval", "1", "one")).Existing);
        Assert.Equal("WORKFLOW_ENDED", Assert.IsType<Refused>(cluster.Signal("approval", "1", "two")).Code);
    }

    [Theory]
    [InlineData("{Approved:false}", "REJECTED")]
    [InlineData("{APPROVED:No}", "REJECTED")]
    [InlineData("{approved:true, Approved:false}", "REJECTED")]
    [InlineData("{approved:false, Approved:true}", "REJECTED")]
    [InlineData("{Approved:true, order:{approved:false}}", "succeeded")]
    [InlineData("[{approved:false}]", "succeeded")]
    [InlineData("false", "succeeded")]
    public void A_negative_approved_member_rejects_any_event(string payload, string end)
    {
        var cluster = Submit("{id:w, wait_for:{event:go}}");
        cluster.Signal("go", payload);
        Assert.Equal(end, FlowCluster.StatesOf(cluster.End()));
    }

    [Theory]
    [InlineData("wait_for:{event:e}")]
    [InlineData("tasks:[{id:x, wait_for:{event:e}}], output:$OUTPUT[x]")]
    public void Each_round_takes_the_next_event(string action)
    {
        var cluster = Submit($"{{id:w, {action}, until:`$OUTPUT[w] >= 3`}}");
        foreach (var payload in new[] { "1", "2", "3", "4" }) cluster.Signal("e", payload);
        Loose.Equal("3", cluster.End().Output);
    }

    [Fact]
    public void Rounds_have_their_pause_and_their_own_keys_and_only_the_last_is_seen()
    {
        var cluster = Submit("{id:p, echo(`${{ $RUN.round }}`), until:`$OUTPUT[p] == 3`, every:40s}, {id:w, echo($OUTPUT[p])}");
        Assert.Equal("retry_wait pending", FlowCluster.StatesOf(cluster.Pass(79_000).Show()));
        Loose.Equal("3", cluster.End().Output);
        Assert.Equal(
            ["p", "p", "p", "w"], cluster.Starts.DistinctBy(static start => start.IdempotencyKey).Select(static one => one.TaskName));
    }

    private static FlowCluster Submit(string tasks) => new FlowCluster().Submit($"{{tasks:[{tasks}], output:$OUTPUT[w]}}");
}
