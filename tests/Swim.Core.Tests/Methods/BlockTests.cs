using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class BlockTests
{
    private static readonly Dictionary<string, DecisionCommand[]> WrongAnswers = new()
    {
        ["at Shop.cs:7 must be step 1"] = [Call(2) with { Source = "Shop.cs:7" }],
        ["must be the last command"] = [Return(), Call(1)],
        ["has no document"] = [Call(1) with { Document = 9 }],
        ["must run one tool or workflow"] = [Call(1) with { Document = 2 }],
        ["is a second one for 'go'"] = [Wait(1, "go"), Wait(2, "go")],
        ["only for a run that was cancelled"] = [new(CommandKind.Cancelled)],
        ["32768 are allowed"] = [new(CommandKind.Status) { Json = new byte[JournalLimits.StatusBytesMax + 1] }],
        ["50000 calls and waits"] = [.. Enumerable.Range(1, JournalLimits.StepsMax + 1).Select(static step => Wait(step))],
    };

    public static TheoryData<string> Faults => [.. WrongAnswers.Keys];

    [Theory]
    [MemberData(nameof(Faults))]
    public void A_wrong_answer_blocks_the_run_until_a_right_one_comes(string fault)
    {
        var run = new HandRun();

        run.Decide(WrongAnswers[fault]);

        Assert.Contains(fault, run.Status.BlockedMessage, StringComparison.Ordinal);
        Assert.Equal("Started 0 {}", run.Decide(Return()));
        Assert.Equal((WorkflowState.Succeeded, 0, ""), (run.View.State, run.Status.StepCount, run.Status.BlockedCode));
    }

    [Fact]
    public void A_blocked_run_undoes_nothing_backs_off_and_is_tried_when_a_worker_comes()
    {
        var run = new HandRun();
        run.Decide(Call(1, hasUndo: true));
        run.Succeed(run.Take("step"), "7");
        for (var attempt = 0; attempt < 5; attempt++) run.Fail(run.Take("method"), "BUG");

        Assert.Null(run.TryTake("method", 10_000));
        Assert.Equal((WorkflowState.Running, "BUG"), (run.View.State, run.Status.BlockedCode));
        run.Connect(1);

        Assert.Equal("Succeeded 1 7", run.Decide(run.TryTake("method", 2_000)!, Return()));
        Assert.Null(run.TryTake("undo"));
    }

    [Fact]
    public void A_decision_that_keeps_failing_gets_fewer_inputs()
    {
        var run = new HandRun();
        run.Decide([.. Enumerable.Range(1, 200).Select(static step => Wait(step, deadlineMs: 1))]);

        foreach (var count in (int[])[200, 100, 10, 1, 1])
        {
            var given = run.Take("method");
            Assert.Equal(count, given.Request.Inputs.Count);
            run.Fail(given, "WORKFLOW_TOO_LARGE");
        }
    }

    [Fact]
    public void The_number_of_inputs_grows_back_slowly_until_none_are_left()
    {
        var run = new HandRun();
        run.Decide(DueTimers(1));
        run.Fail(run.Take("method"), "WORKFLOW_TOO_LARGE");

        string[] told = [run.Decide(), run.Decide(), run.Decide(DueTimers(251)), run.Decide()];

        Assert.Equal([100, 113, 37, 250], told.Select(static inputs => inputs.Split(',').Length));

        static DecisionCommand[] DueTimers(int first) => [.. Enumerable.Range(first, 250).Select(static step => Wait(step, deadlineMs: 1))];
    }

    [Fact]
    public void A_handler_and_a_method_are_not_taken_for_each_other()
    {
        var run = new HandRun();

        run.Succeed(run.Take("method"), "7");
        Assert.Equal("INVALID_DECISION", run.Status.BlockedCode);
        run.Decide(Call(1));
        run.Succeed(run.Take("step"), "\u0001");

        Assert.Equal("Failed 1 INVALID_DECISION", run.Decide(Return()));
    }

    [Theory]
    [InlineData("""{"tasks":[{"id":"m","tool":"a:b","replay":true,"at_most_once":true}]}""", "does not go with 'replay'")]
    [InlineData("""{"tasks":[{"id":"m","tool":"a:b","replay":true}],"defaults":{"concurrency":"k"}}""", "'defaults'")]
    [InlineData("""{"tasks":[{"id":"m","tool":"a:b","replay":true},{"id":"n","tool":"a:b"}]}""", "must be the only task")]
    [InlineData("""{"tasks":[{"id":"g","tasks":[{"id":"m","tool":"a:b","replay":true}]}]}""", "must be the only task")]
    [InlineData("""{"tasks":[{"id":"m","tool":"builtin:delay","arguments":{"ms":1},"replay":true}]}""", "name of a workflow method")]
    [InlineData("""{"tasks":[{"id":"m","tool":"a:b","replay":true}],"consistency":"majority"}""", "one history")]
    [InlineData("""{"tasks":[{"id":"m","tool":"a:b","replay":true,"arguments":{"a":"$SECRET[x]"}}]}""", "secret")]
    public void A_document_is_refused_for_what_a_method_cannot_have(string document, string why)
    {
        var errors = WorkflowReader.Read(JsonDocumentReader.Read(Encoding.UTF8.GetBytes(document)).Root!).Errors;

        Assert.Contains(why, string.Join('\n', errors), StringComparison.Ordinal);
    }
}
