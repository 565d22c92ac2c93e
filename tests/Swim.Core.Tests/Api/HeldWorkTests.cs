using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>What explanations, lists and the node's health show while an isolated node holds a decision.</summary>
public sealed class HeldWorkTests
{
    private const string Failing = "{tasks:[{id:a, fail(), retry:{max_attempts:1}}]}";
    private const string GeneratedKey = "0123456789abcdef0123456789abcdef";
    private const int OverdueMs = 10_000;

    private KernelCluster _cluster = Start(3);

    private HeldWorkHealth Health => _cluster.Replicas[new NodeId(1)].HeldWork;

    [Theory]
    [InlineData(Failing, "failing the task")]
    [InlineData("{tasks:[{id:a, echo(1), at_most_once:true}]}", "starting a task that may run at most once")]
    [InlineData("{tasks:[{id:a, wait_for:{event:e, timeout:1s}}]}", "timing out the wait")]
    [InlineData("{timeout:1s, tasks:[{id:a, after(25000, 1)}]}", "timing out the workflow")]
    public void A_held_decision_is_visible_until_the_majority_is_back(string document, string action)
    {
        _cluster.Cut(1);
        var id = Submit(document).Id;
        _cluster.RunFor(3_000);
        Assert.Equal((Concerns.None, 0), (ListedConcerns(), Health.Decisions));
        _cluster.RunFor(OverdueMs);

        var task = Assert.Single(Explain(id));
        Assert.Equal(("a", WaitReason.Majority), (task.Task, task.Reason));
        Assert.InRange(_cluster.NowMs - task.SinceUnixMs, OverdueMs, OverdueMs + 4_000);
        Assert.Equal((Concerns.Stuck, 1), (ListedConcerns(), Health.Decisions));
        var notice = Assert.Single(_cluster.Notices.OfType<WorkHeld>());
        Assert.Equal((1, id), (notice.Decisions, notice.Workflow));
        var expected = $"Waits for a quorum before {action}. Down or cut off: n2.*, n3.* Bring n2.* back.*'swim remove .*DecideAloneAfter";
        Assert.All([task.Text, notice.Reason], text => Assert.Matches(expected, text));
        Assert.Matches($"reaches only 1 of 3 members.*DecideAloneAfter.*Held decisions: 1, such as one of workflow {id}", Health.Report);

        _cluster.Heal();
        _cluster.RunFor(20_000);
        Assert.Empty(Explain(id));
        Assert.Equal((Concerns.None, default), (ListedConcerns() & Concerns.Stuck, Health));
    }

    [Fact]
    public void Owners_that_are_up_but_silent_are_named()
    {
        _cluster.Cut(1);
        var id = Submit(Failing).Id;
        _cluster.RunFor(3_000);
        _cluster.Loses = static send => send.Message is CheckAnswers;
        _cluster.Heal();
        _cluster.RunFor(OverdueMs);

        var text = Assert.Single(Explain(id)).Text;
        Assert.Matches(
            @"^Attempt 1, the last one, failed \(\w+\)\. Waits for a quorum before failing the task\. No answer yet from: n", text);
        Assert.DoesNotContain("swim remove", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_decision_of_a_child_makes_its_root_stuck()
    {
        _cluster.Cut(1);
        var id = Submit("{tasks:[{id:each, foreach:[1], tasks:[{id:a, fail(), retry:{max_attempts:1}}]}]}").Id;
        _cluster.RunFor(OverdueMs);

        Assert.Equal(Concerns.Stuck, ListedConcerns());
        Assert.Contains($"workflow {id}.", Health.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void The_survivor_of_two_shows_a_held_compensation()
    {
        _cluster = Start(2);
        _cluster.Kill(2);
        var id = Submit("{tasks:[{id:a, echo(1), compensate:{echo(2)}}, {id:b, depends_on:[a], fail(), retry:{max_attempts:1}}]}").Id;
        _cluster.RunFor(OverdueMs);

        var undo = Assert.Single(Explain(id), static task => task.Reason == WaitReason.Majority);
        Assert.StartsWith("Waits for a quorum before starting the compensation.", undo.Text, StringComparison.Ordinal);
        Assert.Equal(Concerns.Stuck, ListedConcerns() & Concerns.Stuck);
    }

    [Fact]
    public void A_failed_workflow_shows_its_held_failure_handler()
    {
        _cluster = Start(2);
        _cluster.Kill(2);
        var id = Submit(Failing, new SubmissionOptions { FailureHandler = "mail:alert" }).Id;
        _cluster.RunFor(OverdueMs);

        var handler = Assert.Single(Explain(id));
        Assert.Equal(("mail:alert", WaitReason.Majority), (handler.Task, handler.Reason));
        Assert.Equal(Concerns.Failed | Concerns.Stuck, ListedConcerns());
    }

    [Fact]
    public void An_undecided_key_is_explained()
    {
        _cluster.Loses = static send => send.Message is CheckAnswers;
        var submit = KernelCluster.Submission(Loose.Json("{tasks:[{id:a, echo(1)}]}"), "order-1");
        _cluster.Begin(1, submit);
        _cluster.RunFor(200);

        var task = Assert.Single(Explain(submit.Id));
        Assert.Equal(WaitReason.Majority, task.Reason);
        Assert.StartsWith("Waits for a quorum before deciding which workflow gets the key.", task.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_key_that_looks_generated_is_checked_only_on_request(bool isGuarded)
    {
        _cluster.Cut(1);
        Assert.Equal(isGuarded, Submit(Failing, isGuarded ? new SubmissionOptions { IsKeyGuarded = true } : null).IsKeyUnconfirmed);
    }

    [Fact]
    public void A_guard_that_is_not_granted_changes_nothing_that_is_stored()
    {
        Assert.Equal(LogWith(null), LogWith(new SubmissionOptions { IsKeyGuarded = true }));

        List<byte> LogWith(SubmissionOptions? options)
        {
            _cluster = new KernelCluster(1);
            _cluster.RunFor(1_000);
            Submit(Failing, options);
            _cluster.RunFor(1_000);
            return [.. _cluster.LogOf(1).SelectMany(static record => record.ToArray())];
        }
    }

    private static KernelCluster Start(int nodes)
    {
        var cluster = new KernelCluster(nodes);
        cluster.RunFor(2_000);
        return cluster;
    }

    private Submitted Submit(string document, SubmissionOptions? options = null)
    {
        var submit = KernelCluster.Submission(Loose.Json(document), GeneratedKey, AckLevel.Hinted) with { Options = options };
        return Assert.IsType<Submitted>(_cluster.Ask(1, submit));
    }

    private IReadOnlyList<TaskExplanation> Explain(WorkflowId id) =>
        Assert.IsType<Explained>(_cluster.Ask(1, new ExplainCommand("default", id, ""))).Tasks;

    private Concerns ListedConcerns()
    {
        var list = new ListCommand("default", ListPlace.Start, 10, 0, "", "", BucketSet.All()) { WithDetails = true };
        return Assert.Single(Assert.IsType<Listed>(_cluster.Ask(1, list)).Workflows).Details!.Concerns;
    }
}
