using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>The workers of these tests answer pings, and their handlers go on after they were told to stop.</summary>
public sealed class KeptKeyTests
{
    private const string Keyed = ""","concurrency":"books","timeout_ms":2000""";

    private const string Retried = ""","timeout_ms":2000,"retry":{"max_attempts":3} """;

    private readonly WorkerKernel _node = new() { SameId = "w" };

    [Fact]
    public void The_key_of_a_timed_out_attempt_is_free_when_its_handler_has_returned()
    {
        var first = Begin(Keyed);
        _node.Pass(120_000);
        Assert.Equal("TIMEOUT", Assert.Single(_node.Cancelled).Reason);
        Assert.Empty(_node.Assigned);

        _node.End(first);
        _node.Pass(500);

        Assert.Single(_node.Assigned);
        Assert.Equal("TIMEOUT", TaskOf(first).Failure?.Code);
    }

    [Fact]
    public void The_key_of_a_cancelled_attempt_is_kept_from_other_workflows()
    {
        var first = Begin(""","concurrency":"books" """);
        _node.Ask(new CancelCommand("default", first.Dispatch.Attempt.Workflow));
        _node.Ask(_node.Submission(fields: ""","concurrency":"books" """));
        _node.Pass(120_000);
        Assert.Empty(_node.Assigned);

        _node.End(first, hasFailed: true);
        _node.Pass(500);

        Assert.NotEqual(first.Dispatch.Attempt.Workflow, Assert.Single(_node.Assigned).Dispatch.Attempt.Workflow);
        Assert.Equal(TaskState.Cancelled, TaskOf(first).State);
    }

    [Fact]
    public void The_next_job_with_a_cancelled_plain_key_waits_for_the_handler()
    {
        _node.Connect(slots: 2);
        _node.Ask(new RaiseLevelCommand(ClusterVersion.V7));
        var plain = _node.Submission();
        var job = plain with { Key = "order", Id = plain.Id with { Place = WorkflowId.PlaceOf("default", "order") }, IsNewCall = true };
        _node.Ask(job);
        _node.Pass(1_000);
        var first = _node.Assigned.Dequeue();
        _node.Ask(new CancelCommand("default", job.Id));
        _node.Pass(60_000);
        _node.Ask(job);
        _node.Pass(60_000);
        Assert.Empty(_node.Assigned);

        _node.End(first, hasFailed: true);
        _node.Pass(500);

        Assert.NotEqual(job.Id, Assert.Single(_node.Assigned).Dispatch.Attempt.Workflow);
    }

    [Fact]
    public void A_cancelled_run_of_a_schedule_stays_open_and_rejects_a_retry_until_its_handler_has_returned()
    {
        const string Key = "schedule/report/2030-01-01T00:00:00Z";
        _node.Connect();
        var plain = _node.Submission();
        var run = plain with { Key = Key, Id = plain.Id with { Place = WorkflowId.PlaceOf("default", Key) } };
        _node.Ask(run);
        _node.Pass(1_000);
        var first = _node.Assigned.Dequeue();
        _node.Ask(new CancelCommand("default", run.Id));
        _node.Pass(60_000);
        Assert.NotEqual(TaskState.Cancelled, TaskOf(first).State);
        Assert.Equal("STILL_RUNNING", Assert.IsType<Refused>(_node.Ask(new RetryCommand("default", run.Id))).Code);

        _node.End(first, hasFailed: true);
        _node.Pass(500);

        Assert.Equal(TaskState.Cancelled, TaskOf(first).State);
    }

    [Fact]
    public void A_handler_that_never_returns_keeps_its_key_for_ten_minutes_also_over_a_new_connection()
    {
        var first = Begin(Keyed);
        _node.Pass(60_000);
        _node.Connect(slots: 2, token: first.Token);
        _node.Pass(530_000);
        Assert.Empty(_node.Assigned);

        _node.Pass(15_000);

        Assert.Single(_node.Assigned);
    }

    [Fact]
    public void The_key_is_free_when_the_worker_is_lost()
    {
        var first = Begin(Keyed);
        _node.Pass(60_000);
        _node.Say(first.Connection, new WorkerGone());
        _node.SameId = "other";
        _node.Connect();
        _node.Pass(12_000);

        Assert.Single(_node.Assigned);
        Assert.Equal("TIMEOUT", TaskOf(first).Failure?.Code);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""","rate":"5/1s" """)]
    public void An_attempt_without_a_key_ends_five_seconds_after_its_timeout(string limit)
    {
        var first = Begin($""","timeout_ms":2000{limit}""");
        _node.Pass(8_000);

        Assert.Equal("TIMEOUT", TaskOf(first).Failure?.Code);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData(""","concurrency":"books" """, false)]
    public void A_retry_waits_for_the_handler_that_has_timed_out_and_its_success_counts(string limit, bool hasFailed)
    {
        var first = Begin(Retried + limit, tasks: 1);
        _node.Pass(120_000);
        Assert.Equal("TIMEOUT", Assert.Single(_node.Cancelled).Reason);
        Assert.Empty(_node.Assigned);

        _node.End(first, hasFailed);
        _node.Pass(1_900);

        Assert.Equal((hasFailed ? 1 : 0, !hasFailed), (_node.Assigned.Count, TaskOf(first).State == TaskState.Succeeded));
    }

    [Fact]
    public void A_handler_that_never_returns_fails_its_task_without_a_retry()
    {
        var first = Begin(Retried, tasks: 1);
        _node.Pass(620_000);

        Assert.Empty(_node.Assigned);
        Assert.Equal((TaskState.Failed, "TIMEOUT"), (TaskOf(first).State, TaskOf(first).Failure!.Code));
        Assert.EndsWith("still running 10 minutes later, so it isn't retried.", TaskOf(first).Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_timed_out_attempt_is_retried_when_its_worker_is_lost()
    {
        var first = Begin(Retried, tasks: 1);
        _node.Pass(60_000);
        _node.Say(first.Connection, new WorkerGone());
        _node.SameId = "other";
        _node.Connect();
        _node.Pass(13_000);

        Assert.Equal(2, Assert.Single(_node.Assigned).Dispatch.Attempt.Attempt);
    }

    [Fact]
    public void A_cancellation_does_not_wait_for_the_handler_that_has_timed_out()
    {
        var first = Begin(Retried, tasks: 1);
        _node.Pass(60_000);
        _node.Ask(new CancelCommand("default", first.Dispatch.Attempt.Workflow));
        _node.Pass(2_000);

        Assert.Empty(_node.Assigned);
        Assert.True(TaskOf(first).State is TaskState.Cancelled or TaskState.Failed);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_preempted_handler_that_goes_on_gives_up_its_slot_but_is_not_started_again(bool hasFailed)
    {
        var first = Preempt();
        _node.End(_node.Assigned.Dequeue());
        _node.Pass(900_000);
        Assert.Empty(_node.Assigned);

        _node.End(first, hasFailed);
        _node.Pass(500);

        Assert.Equal((hasFailed ? 1 : 0, !hasFailed), (_node.Assigned.Count, TaskOf(first).State == TaskState.Succeeded));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_preempted_handler_that_goes_on_can_still_time_out_or_be_cancelled(bool isCancelled)
    {
        var first = Preempt(""","timeout_ms":20000""");
        if (isCancelled) _node.Ask(new CancelCommand("default", first.Dispatch.Attempt.Workflow));
        _node.Pass(30_000);

        Assert.Equal(isCancelled ? TaskState.Cancelled : TaskState.Failed, TaskOf(first).State);
    }

    [Fact]
    public void The_retry_of_a_hung_process_waits_until_that_is_killed()
    {
        _node.IsSupervised = true;
        Begin(Retried, tasks: 1);
        _node.SameId = "other";
        var other = _node.Connect();
        _node.Pass(20_000);
        Assert.Empty(_node.Assigned);
        Assert.Equal((true, 0), (_node.LoadOf("w").Hangs, _node.LoadOf("w").Attempts));

        _node.Say(0, new WorkerExited("w"));
        _node.Pass(1_900);

        Assert.Equal(other, Assert.Single(_node.Assigned).Connection);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_manual_retry_is_rejected_until_the_handler_has_returned_or_its_worker_is_gone(bool isGone)
    {
        var first = Begin(""","timeout_ms":2000""", tasks: 1);
        var retry = new RetryCommand("default", first.Dispatch.Attempt.Workflow);
        _node.Pass(900_000);
        Assert.Equal("STILL_RUNNING", Assert.IsType<Refused>(_node.Ask(retry)).Code);

        if (isGone) _node.Say(first.Connection, new WorkerGone());
        else _node.End(first, hasFailed: true);
        _node.Pass(isGone ? 4_000 : 0);

        Assert.IsType<Operated>(_node.Ask(retry));
    }

    // Returns the preempted attempt, after the urgent one has taken the only slot.
    private AssignToWorker Preempt(string fields = "")
    {
        _node.Connect();
        _node.Ask(_node.Submission(fields: ""","preemptible":true""" + fields));
        _node.Pass(500);
        var first = _node.Assigned.Dequeue();
        _node.Ask(_node.Submission(fields: ""","priority":"high" """));
        _node.Pass(6_000);
        Assert.NotEqual(first.Dispatch.Attempt.Workflow, Assert.Single(_node.Assigned).Dispatch.Attempt.Workflow);
        return first;
    }

    private AssignToWorker Begin(string fields, int tasks = 2)
    {
        _node.Connect(slots: 2);
        _node.Ask(_node.Submission(tasks, fields: fields));
        _node.Pass(1_000);
        return _node.Assigned.Dequeue();
    }

    private TaskView TaskOf(AssignToWorker attempt) =>
        ((Shown)_node.Ask(new GetCommand("default", attempt.Dispatch.Attempt.Workflow, default))!)
            .View.Tasks[attempt.Dispatch.Attempt.Task];
}
