using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Operations;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class SharedApprovalTests
{
    private const string ByItem = "wait_for:{event:`approval-$ITEM`}";
    private const string Loop = $"{{tasks:[{{id:l, foreach:$INPUT, {ByItem}}}]}}";

    [Theory]
    [InlineData(ByItem)]
    [InlineData($"max_concurrency:1, {ByItem}")]
    [InlineData($"{ByItem}, until:`$OUTPUT[l]`")]
    [InlineData("input:$ITEM, run:{tasks:[{id:w, wait_for:{event:`approval-$INPUT`}}]}")]
    public void One_signal_approves_only_the_first_of_two_equal_items(string element)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:l, foreach:$INPUT, {element}}}]}}", "[a,b,a]");
        cluster.Signal("approval-a", "true");
        cluster.Signal("approval-b", "true");
        cluster.End();

        var elements = cluster.Child("l").Tasks;
        Assert.Equal(2, elements.Count(static task => task.State == TaskState.Succeeded));
        Assert.Contains("waits for 'approval-a', as another task of this run does ('l/", elements.Single(HasFailed).Failure!.Message);
    }

    [Fact]
    public void A_new_planner_knows_the_approvals_that_have_succeeded()
    {
        const string Second = "{id:d, wait_for:{delay:30s}}, {id:b, depends_on:[d], wait_for:{event:$INPUT, approval:true}}";
        for (var lost = 1; lost <= 3; lost++)
        {
            var cluster = new FlowCluster().Submit($"{{tasks:[{{id:a, wait_for:{{event:approval}}}}, {Second}]}}", "approval");
            cluster.Signal("approval", "true");
            cluster.Pass(1_000).Nodes.Cut(lost);
            cluster.Door = (lost % 3) + 1;

            Assert.Equal("succeeded succeeded SHARED_APPROVAL", FlowCluster.StatesOf(cluster.End()));
        }
    }

    [Fact]
    public void A_retry_does_not_approve_the_duplicate()
    {
        var cluster = new FlowCluster().Submit(Loop, "[a,a]");
        cluster.Signal("approval-a", "true");
        cluster.End();

        cluster.Retry();
        cluster.End();

        Assert.Equal("succeeded SHARED_APPROVAL", FlowCluster.StatesOf(cluster.Child("l")));
    }

    [Theory]
    [InlineData("{id:l, foreach:$INPUT, wait_for:{event:`approval-$ITEM`, approval:false}}")]
    [InlineData("{id:l, foreach:$INPUT, wait_for:{event:approval-a}, until:`$OUTPUT[l] == ($ITEM == 'a')`}")]
    [InlineData("{id:g, until:`$RUN.round == 2`, tasks:[{id:w, wait_for:{event:`approval-${{ $INPUT[0] }}`}}]}")]
    [InlineData("{id:a, wait_for:{event:approval-a, timeout:1s}}, {id:b, depends_on:[a], run_if:any_failed, wait_for:{event:approval-a}}")]
    // This document can only have been stored by an older version.
    [InlineData("{id:l, foreach:$INPUT, wait_for:{event:`approval-${{ $INPUT[0] }}`}}")]
    public void A_name_may_be_used_again(string tasks)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{tasks}]}}", "[a,a]").Pass(3_000);
        cluster.Signal("approval-a", "true");
        cluster.Signal("approval-a", "yes");

        Assert.EndsWith("succeeded", FlowCluster.StatesOf(cluster.End()));
    }

    [Fact]
    public void An_answer_does_not_approve_the_item_that_gets_its_name_in_the_next_round()
    {
        const string Items = "{id:l, foreach:`${{ [$RUN.round] }}`, wait_for:{event:`approval-$INDEX`}}";
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:g, until:`$RUN.round == 3`, tasks:[{Items}]}}]}}");

        foreach (var id in (string[])["one", "two", "three"])
        {
            Assert.Equal(WorkflowState.Running, cluster.Pass(5_000).Show().State);
            cluster.Signal("approval-0", "true", id);
        }

        Assert.Equal("succeeded", FlowCluster.StatesOf(cluster.End()));
    }

    [Fact]
    public void A_duplicate_is_found_among_ten_thousand_approvals()
    {
        var cluster = new FlowCluster().Submit(Loop, $"[{string.Join(',', Enumerable.Range(0, 9_999))},7]").Pass(2_000);

        var loop = cluster.Child("l");
        Assert.Equal((9_999, 1), (loop.Tasks.Count(static task => task.State == TaskState.Running), loop.Tasks.Count(HasFailed)));
    }

    [Theory]
    [InlineData("go", "INVALID_WORKFLOW INVALID_WORKFLOW")]
    [InlineData("next", "running running")]
    [InlineData("approval", "running CHILD_FAILED")]
    [InlineData("`approval-$INPUT`", "running CHILD_FAILED")]
    public void A_returned_workflow_cannot_share_an_approval_or_repeat_an_earlier_wait(string name, string states) =>
        Assert.Equal(states, FlowCluster.StatesOf(ReturnWaits(name, elements: 2)));

    private static bool HasFailed(TaskView task) => task.State == TaskState.Failed;

    // Runs a loop of waits for 'go', and then a loop whose handlers each return a wait. Returns the second loop.
    private static WorkflowView ReturnWaits(string name, int elements)
    {
        var cluster = new FlowCluster();
        cluster.Nodes.Say(1, 1, new WorkerHello("w", [new("a", 500, [new HandlerOffer("a:ask")])], [], []));
        cluster.Submit(
            "{tasks:[{id:first, foreach:$INPUT, wait_for:{event:go}}, {id:l, depends_on:[first], foreach:$INPUT, tool:`a:ask`}]}",
            $"[{string.Join(',', Enumerable.Range(0, elements))}]").Signal("go", "1");
        var returned = ReturnedWorkflow.Encode(Loose.Canonical($"{{tasks:[{{id:w, wait_for:{{event:{name}}}}}]}}"), Loose.Bytes("1"));
        for (cluster.Pass(2_000); cluster.Assigned.Count > 0; cluster.Pass(500))
        {
            while (cluster.Assigned.TryDequeue(out var assignment))
                cluster.Nodes.Say(1, 1, new ResultInput(assignment.Token, AttemptOutcomeKind.Succeeded, returned, TaskFailure.None));
        }

        return cluster.Child("l");
    }
}
