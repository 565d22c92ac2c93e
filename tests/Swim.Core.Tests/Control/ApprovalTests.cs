using Swim.Core.Contract;
using Swim.Core.Tests.Operations;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class ApprovalTests
{
    private const string Later = "{id:d, wait_for:{delay:5s}}";
    private const string KeepsOpen = "{id:open, wait_for:{delay:1h}}";

    [Theory]
    [InlineData(true, "true", "Yes", "` APPROVED `", "accept", "{approved:true}", "{Approved:`True`, amount:5}", "{is_approved:1}")]
    [InlineData(true, "{by:ada}", "{Comment:fine, By:ada}", "{decision:approve}", "{approved:true, rejected:false, status:paid}")]
    [InlineData(false, "false", "no", "rejected", "Deny", "{approve:false}", "{isApproved:false}", "{approved:0, by:ada}")]
    [InlineData(false, "{rejected:true}", "{verdict:Declined, comment:late}", "{approved:no, rejected:yes}")]
    [InlineData(null, "null", "{}", "1", "0", "``", "maybe", "[true]", "{approved:null, by:ada}", "{approved:maybe}", "{aproved:false}")]
    [InlineData(null, "{by:null}", "{by:ada, ok:false}", "{rejected:false}", "{status:pending, by:ada}", "{answer:{approved:false}}")]
    [InlineData(null, "{approved:true, Approved:false}", "{approved:true, rejected:true}", "{approved:true, decision:deny}")]
    [InlineData(null, "{status:accepted, data:{approved:false}}")]
    public void Only_a_clear_answer_counts(bool? expected, params string[] payloads) =>
        Assert.All(payloads, payload => Assert.Equal(expected, ApprovalAnswer.Of(Loose.Bytes(payload))));

    [Theory]
    [InlineData("{id:w, wait_for:{event:approval}}", "approval", "true", "succeeded")]
    [InlineData("{id:w, wait_for:{event:approval}}", "approval", "false", "REJECTED")]
    [InlineData("{id:w, wait_for:{event:$INPUT, approval:true}}", "sign", "{isApproved:false}", "REJECTED")]
    [InlineData($"{Later}, {{id:w, depends_on:[d], wait_for:{{event:sign, approval:true}}}}", "sign", "no", "succeeded REJECTED")]
    [InlineData($"{Later}, {{id:l, depends_on:[d], foreach:[a], wait_for:{{event:`x-$ITEM-y`, approval:true}}}}", "x-a-y", "{by:ada}",
        "succeeded succeeded")]
    public void An_unclear_answer_is_refused_and_the_wait_stays_open(string tasks, string name, string answer, string end)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{tasks}]}}", "sign").Pass(100);

        var refusal = Assert.IsType<Refused>(cluster.Signal(name, "maybe", id: "one"));
        Assert.False(Assert.IsType<Submitted>(cluster.Signal(name, answer, id: "one")).Existing);

        Assert.Equal("UNCLEAR_ANSWER", refusal.Code);
        Assert.Contains("""{"approved": false}""", refusal.Message);
        Assert.Equal(end, FlowCluster.StatesOf(cluster.End()));
    }

    [Theory]
    [InlineData("{id:w, wait_for:{event:approval}}", "approval")]
    [InlineData("{id:w, wait_for:{event:approval}, until:`true`}", "approval")]
    [InlineData($"{Later}, {{id:w, depends_on:[d], wait_for:{{event:approval}}}}", "approval")]
    [InlineData($"{Later}, {{id:l, depends_on:[d], foreach:[a], wait_for:{{event:`sign-$ITEM`, approval:true}}}}", "sign-a")]
    [InlineData("{id:l, foreach:[a,b], max_concurrency:1, wait_for:{event:`approval-$ITEM`}}", "approval-a")]
    [InlineData("{id:g, until:`$OUTPUT[g]`, tasks:[{id:w, wait_for:{event:approval}}], output:$OUTPUT[w]}", "approval")]
    public void A_no_after_a_yes_is_refused(string tasks, string name)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{tasks}, {KeepsOpen}]}}").Pass(100);
        Assert.IsType<Submitted>(cluster.Signal(name, "true", id: "one"));

        var refusal = Assert.IsType<Refused>(cluster.Pass(500).Signal(name, "{approved:false}", door: 2));

        Assert.Equal("ALREADY_ANSWERED", refusal.Code);
        Assert.Contains($"'{name}' was already approved", refusal.Message);
        Assert.True(Assert.IsType<Submitted>(cluster.Signal(name, "false", id: "one")).Existing);
        Assert.False(Assert.IsType<Submitted>(cluster.Signal(name, "yes")).Existing);
    }

    [Theory, InlineData(0), InlineData(6_000)]
    public void A_yes_after_a_no_counts_once_the_task_was_retried(int pauseMs)
    {
        const string Group = $"{{id:g, tasks:[{Later}, {{id:w, depends_on:[d], wait_for:{{event:approval}}}}]}}";
        var cluster = new FlowCluster().Submit($"{{tasks:[{Group}, {KeepsOpen}]}}");
        cluster.Signal("approval", "false");

        Assert.Contains("was already rejected", Assert.IsType<Refused>(cluster.Pass(6_000).Signal("approval", "true")).Message);
        cluster.Retry("d", from: true);
        Assert.IsType<Submitted>(cluster.Pass(pauseMs).Signal("approval", "true"));

        Assert.Contains("was already approved", Assert.IsType<Refused>(cluster.Signal("approval", "no")).Message);
        Assert.Equal("succeeded running", FlowCluster.StatesOf(cluster.Pass(6_000).Show()));
    }

    [Theory]
    [InlineData("{id:w, wait_for:{event:approval, approval:false}}")]
    [InlineData("{id:w, wait_for:{event:approval}, until:`!$OUTPUT[w]`}")]
    [InlineData("{id:g, until:`$RUN.round == 2`, every:1m, tasks:[{id:w, wait_for:{event:approval}}]}")]
    [InlineData($"{Later}, {{id:g, depends_on:[d], until:`$RUN.round == 2`, tasks:[{{id:w, wait_for:{{event:approval}}}}]}}")]
    public void The_opposite_answer_is_accepted_for_another_round_or_as_data(string tasks)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{tasks}, {KeepsOpen}]}}");
        cluster.Signal("approval", "true");

        Assert.IsType<Submitted>(cluster.Pass(500).Signal("approval", "false"));
    }

    [Fact]
    public void An_answer_that_names_no_approval_of_a_loop_is_refused()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:l, foreach:[a], wait_for:{event:`approval-$ITEM`}}]}", "sign").Pass(100);

        var refused = Assert.IsType<Refused>(cluster.Signal("approval", "true", id: "one"));

        Assert.Equal("UNKNOWN_EVENT", refused.Code);
        Assert.Contains("'approval-$ITEM'", refused.Message, StringComparison.Ordinal);
        Assert.IsType<Submitted>(cluster.Signal("approval-a", "true", id: "two"));
    }

    [Theory]
    [InlineData("wait_for:{event:approval, approval:false}", "approval")]
    [InlineData("wait_for:{event:approval}, until:`$OUTPUT[w] == 5`", "approval")]
    [InlineData("wait_for:{event:`data-$INPUT`}", "data-1")]
    public void Other_waits_take_any_payload(string wait, string name)
    {
        var other = "{id:x, when:`false`, wait_for:{event:`sign-$INPUT`, approval:true}}";
        var cluster = new FlowCluster().Submit($"{{tasks:[{Later}, {other}, {{id:w, depends_on:[d], {wait}}}], output:$OUTPUT[w]}}", "1");

        Assert.IsType<Submitted>(cluster.Signal(name, "5"));

        Loose.Equal("5", cluster.End().Output);
    }

    [Theory]
    [InlineData("yes", "succeeded")]
    [InlineData(null, "TIMEOUT")]
    public void An_unclear_answer_that_is_already_stored_never_approves(string? answer, string end)
    {
        // Until the waits start, either of them could have this name, so the node stores the signal.
        const string Data = "{id:x, when:`false`, wait_for:{event:$INPUT.data}}";
        const string Approval = "{id:w, depends_on:[d], wait_for:{event:$INPUT.ask, approval:true, timeout:1m}}";
        var cluster = new FlowCluster().Submit($"{{tasks:[{Later}, {Data}, {Approval}]}}", "{data:rows, ask:sign}");
        Assert.IsType<Submitted>(cluster.Signal("sign", "maybe"));

        Assert.Equal("succeeded CONDITION running", FlowCluster.StatesOf(cluster.Pass(6_000).Show()));
        if (answer is not null) cluster.Signal("sign", answer);

        Assert.Equal($"succeeded CONDITION {end}", FlowCluster.StatesOf(cluster.End()));
    }
}
