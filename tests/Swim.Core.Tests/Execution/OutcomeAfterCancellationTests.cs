using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>A handler finishes although its workflow has been cancelled.</summary>
public sealed class OutcomeAfterCancellationTests
{
    private const string CancellationWins = ""","arguments":{"swim-cancellation-wins":true}""";

    private readonly WorkerKernel _node = new();

    [Theory]
    [InlineData("", WorkflowState.Succeeded)]
    [InlineData(CancellationWins, WorkflowState.Cancelled)]
    internal void A_late_success_counts_unless_the_task_lets_the_cancellation_win(string fields, WorkflowState expected)
    {
        var job = Start(fields);
        _node.Ask(new CancelCommand("default", job.Id));
        _node.End(_node.Assigned.Dequeue());
        _node.Pass(1_000);
        Assert.Equal(expected, StateOf(job));
    }

    [Fact]
    public void A_cancellation_does_not_win_against_an_earlier_success()
    {
        var job = Start(CancellationWins);
        var attempt = _node.Assigned.Dequeue();
        _node.End(attempt);
        _node.Ask(new CancelCommand("default", job.Id));
        _node.End(attempt);
        _node.Pass(1_000);
        Assert.Equal(WorkflowState.Succeeded, StateOf(job));
    }

    private SubmitCommand Start(string fields)
    {
        _node.Connect();
        var job = _node.Submission(fields: fields);
        _node.Ask(job);
        _node.Pass(1_000);
        return job;
    }

    private WorkflowState StateOf(SubmitCommand job) =>
        Assert.IsType<Shown>(_node.Ask(new GetCommand("default", job.Id, default))).View.State;
}
