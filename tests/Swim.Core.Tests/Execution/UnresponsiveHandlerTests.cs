using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class UnresponsiveHandlerTests
{
    private const string AtMostOnce = ""","at_most_once":true,"timeout_ms":2000""";

    private readonly WorkerKernel _node = new();

    [Theory, InlineData(0), InlineData(3_000)]
    public void An_at_most_once_task_that_is_handed_back_runs_on_another_worker(int delayMs)
    {
        var first = Begin(AtMostOnce);
        var other = _node.Connect();
        _node.Pass(delayMs);
        _node.Stalled.Add(first.Connection);
        _node.Say(first.Connection, new WorkerHeartbeat(IsStalled: true));

        Stop(first, isNotStarted: true);

        var second = Assert.Single(_node.Assigned);
        Assert.Equal(other, second.Connection);
        _node.End(second);
        Assert.Equal(TaskState.Succeeded, TaskOf(first).State);
    }

    [Fact]
    public void An_at_most_once_task_that_may_have_started_fails()
    {
        var first = Begin(AtMostOnce);
        _node.Connect();

        Stop(first, isNotStarted: false);

        Assert.Empty(_node.Assigned);
        Assert.Equal("LOST", TaskOf(first).Failure!.Code);
        Assert.Contains("can't tell whether it has started", TaskOf(first).Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_timeout_that_the_worker_ignores_says_that_the_outcome_is_unknown()
    {
        var first = Begin(AtMostOnce);

        _node.Pass(10_000);

        var message = TaskOf(first).Failure!.Message;
        Assert.Contains("Raise the timeout of the job, task or handler", message, StringComparison.Ordinal);
        Assert.EndsWith("may still be running, or may never have started.", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, TaskState.Failed)]
    [InlineData(3, TaskState.Running)]
    internal void A_handler_that_runs_after_its_timeout_is_explained_until_it_returns(int attempts, TaskState state)
    {
        var first = Begin($$""","timeout_ms":2000,"retry":{"max_attempts":{{attempts}} }""");
        Assert.Empty(Explain(first));

        _node.Pass(30_000);

        var task = Assert.Single(Explain(first));
        Assert.Equal(state, task.State);
        Assert.EndsWith("handler of attempt 1 is still running after its timeout or cancellation.", task.Text, StringComparison.Ordinal);
        _node.End(first, hasFailed: true);
        _node.Pass(1_000);
        Assert.Empty(Explain(first));
    }

    private AssignToWorker Begin(string fields)
    {
        _node.Connect();
        _node.Ask(_node.Submission(fields: fields));
        _node.Pass(1_000);
        return _node.Assigned.Dequeue();
    }

    private void Stop(AssignToWorker attempt, bool isNotStarted)
    {
        var stopped = new ResultInput(attempt.Token, AttemptOutcomeKind.Stopped, default, TaskFailure.None) { IsNotStarted = isNotStarted };
        _node.Say(attempt.Connection, stopped);
        _node.Pass(1_000);
    }

    private IReadOnlyList<TaskExplanation> Explain(AssignToWorker attempt) =>
        Assert.IsType<Explained>(_node.Ask(new ExplainCommand("default", attempt.Dispatch.Attempt.Workflow, ""))).Tasks;

    private TaskView TaskOf(AssignToWorker attempt) =>
        ((LogsShown)_node.Ask(new LogsCommand("default", attempt.Dispatch.Attempt.Workflow, attempt.Dispatch.TaskName, 0, 0))!).Task;
}
