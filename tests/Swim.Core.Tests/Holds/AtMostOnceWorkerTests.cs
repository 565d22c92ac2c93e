using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>An at-most-once task runs on a worker of the majority, while another node is cut off.</summary>
public sealed class AtMostOnceWorkerTests
{
    private readonly List<AssignToWorker> _assigned = [];
    private readonly KernelCluster _cluster;
    private int _node = 2;

    public AtMostOnceWorkerTests()
    {
        _cluster = new KernelCluster(3) { OnAssigned = (_, assignment) => _assigned.Add(assignment) };
        _cluster.RunFor(1_000);
    }

    [Fact]
    public void It_continues_when_its_worker_has_left_the_minority()
    {
        _cluster.Say(1, 1, Hello());
        var id = Assert.IsType<Submitted>(_cluster.Ask(2, Payment(""))).Id;
        _cluster.RunFor(3_000);
        _cluster.Cut(1);
        _cluster.Say(1, 1, new WorkerGone());
        _cluster.Say(2, 2, Hello(Assert.Single(_assigned).Token));
        _cluster.RunFor(30_000);

        _cluster.Heal();
        _cluster.RunFor(15_000);

        AssertSucceedsOnce(id);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void It_is_not_repeated_because_the_minority_found_no_slot(int minority)
    {
        var payment = Payment(""", "placement": {"fallback": "retry", "wait_ms": 3000}, "retry": {"max_attempts": 3}""");
        _node = (minority % 3) + 1;
        _cluster.Ask(_node, payment);
        _cluster.CutUnaware(minority);
        _cluster.Say(_node, 2, Hello());
        _cluster.RunFor(5_000);

        _cluster.Heal();
        _cluster.RunFor(60_000);

        AssertSucceedsOnce(payment.Id);
    }

    [Fact]
    public void It_fails_in_time_if_no_slot_becomes_free()
    {
        var payment = Payment(""", "placement": {"fallback": "retry", "wait_ms": 1000}, "retry": {"max_attempts": 2, "backoff_ms": 1}""");

        _cluster.Ask(1, payment);
        _cluster.RunFor(2_500);

        var task = Assert.Single(Show(payment.Id).Tasks);
        Assert.Equal((TaskState.Failed, "NO_SLOT", 2), (task.State, task.Failure?.Code, task.Attempt));
    }

    [Fact]
    public void A_workflow_that_the_minority_returns_later_does_not_replace_the_one_that_has_paid()
    {
        var order = KernelCluster.Submission(
            """{"tasks": [{"id": "order", "tool": "a:pay", "timeout_ms": 600000}]}""", KernelCluster.GeneratedKey(1));
        _cluster.Say(1, 1, Hello() with { Id = "minority" });
        _cluster.Say(2, 2, Hello());
        _cluster.RunFor(1_000);
        _cluster.Cut(1);
        _cluster.Ask(2, order);
        _cluster.Ask(1, order);
        _cluster.RunFor(1_000);

        Return(2, "1");
        Assert.Equal(3, _assigned.Count);
        Return(1, "2");
        _cluster.Heal();
        _cluster.RunFor(15_000);

        Succeed(2, _assigned[2], "1"u8.ToArray());
        Assert.Equal((WorkflowState.Succeeded, 3), (Show(order.Id).State, _assigned.Count));

        void Return(int node, string input) => Succeed(
            node, _assigned.First(assignment => assignment.Connection == node),
            ReturnedWorkflow.Encode(Payment("").Definition.ToArray(), Encoding.UTF8.GetBytes(input)));
    }

    private static WorkerHello Hello(params string[] tokens) => new("w", [new("a", 4, [new HandlerOffer("a:pay")])], [], tokens);

    private static SubmitCommand Payment(string fields) =>
        KernelCluster.Submission($$"""{"tasks": [{"id": "pay", "tool": "a:pay", "timeout_ms": 600000, "at_most_once": true{{fields}}}]}""");

    private void AssertSucceedsOnce(WorkflowId id)
    {
        Assert.Equal(WorkflowState.Running, Show(id).State);
        Succeed(_node, Assert.Single(_assigned) with { Connection = 2 }, "1"u8.ToArray());
        Assert.Equal(WorkflowState.Succeeded, Show(id).State);
    }

    private void Succeed(int node, AssignToWorker assignment, byte[] output)
    {
        var result = new ResultInput(assignment.Token, AttemptOutcomeKind.Succeeded, output, TaskFailure.None);
        _cluster.Say(node, assignment.Connection, result);
        _cluster.RunFor(300);
    }

    private WorkflowView Show(WorkflowId id) => Assert.IsType<Shown>(_cluster.Ask(_node, new GetCommand("default", id, default))).View;
}
