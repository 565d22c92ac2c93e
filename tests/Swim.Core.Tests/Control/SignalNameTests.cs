using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class SignalNameTests
{
    private const string Ask = "{id:ask, tool:`a:ask`}";

    private readonly FlowCluster _cluster = new();

    public SignalNameTests() => _cluster.Nodes.Say(1, 1, new WorkerHello("w", [new("a", 5, [new HandlerOffer("a:ask")])], [], []));

    [Theory]
    [InlineData("event:approval", "approvel", "{approved:true}", "approval", "'approval'")]
    [InlineData("event:approval", "aproval", "{approved:false}", "approval", "'approval'")]
    [InlineData("event:sign, approval:true", "approval", "{approved:true}", "sign", "'sign'")]
    [InlineData("event:`sign-$INPUT`, approval:true", "sing-7", "true", "sign-7", "'sign-$INPUT'")]
    public void A_misspelled_answer_is_rejected_although_a_handler_follows(
        string wait, string wrong, string answer, string right, string listed)
    {
        _cluster.Submit($"{{tasks:[{{id:w, wait_for:{{{wait}}}}}, {{id:ask, depends_on:[w], tool:`a:ask`}}]}}", "7").Pass(100);

        AssertRejected(_cluster.Signal(wrong, answer), listed);

        Assert.IsType<Submitted>(_cluster.Signal(right, "true"));
        Assert.Equal(TaskState.Succeeded, _cluster.Pass(500).Show().Tasks.Single(static task => task.Id == "w").State);
    }

    [Fact]
    public void A_signal_is_rejected_if_no_computed_name_can_match_it()
    {
        _cluster.Submit("{tasks:[{id:w, wait_for:{event:`paid-$INPUT`}}]}", "7").Pass(100);

        AssertRejected(_cluster.Signal("payed-7", "5"), "'paid-$INPUT'");
        Assert.IsType<Submitted>(_cluster.Signal("paid-7", "5"));
    }

    [Theory]
    [InlineData($"{Ask}, {{id:w, wait_for:{{event:approval}}}}", "paid", "5")]
    [InlineData($"{Ask}, {{id:w, wait_for:{{event:other}}}}", "approval", "true")]
    public void An_early_signal_reaches_a_workflow_that_a_handler_returns(string tasks, string name, string payload)
    {
        _cluster.Submit($"{{tasks:[{tasks}]}}").Pass(2_000);

        Assert.IsType<Submitted>(_cluster.Signal(name, payload));
        ReturnWaitFor(name);

        Assert.Equal(WorkflowState.Succeeded, _cluster.Child("ask").State);
    }

    [Fact]
    public void A_signal_is_rejected_once_no_handler_can_return_a_workflow()
    {
        _cluster.Submit($"{{tasks:[{Ask}, {{id:w, wait_for:{{event:shipped}}}}]}}").Pass(2_000);
        ReturnWaitFor("paid");

        AssertRejected(_cluster.Signal("payed", "5"), "'paid', 'shipped'");
        Assert.IsType<Submitted>(_cluster.Signal("paid", "5"));
    }

    private static void AssertRejected(Reply reply, string names)
    {
        var rejection = Assert.IsType<Refused>(reply);
        Assert.Equal("UNKNOWN_EVENT", rejection.Code);
        Assert.Contains($"It waits for {names}.", rejection.Message, StringComparison.Ordinal);
    }

    private void ReturnWaitFor(string name)
    {
        var returned = ReturnedWorkflow.Encode(Loose.Canonical($"{{tasks:[{{id:w, wait_for:{{event:{name}}}}}]}}"), Loose.Bytes("1"));
        var token = _cluster.Assigned.Dequeue().Token;
        _cluster.Nodes.Say(1, 1, new ResultInput(token, AttemptOutcomeKind.Succeeded, returned, TaskFailure.None));
        _cluster.Pass(1_000);
    }
}
