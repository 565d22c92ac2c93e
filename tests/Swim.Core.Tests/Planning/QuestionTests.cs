using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Execution;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>A dispatch that comes again is a question: what the executor answers.</summary>
public sealed class QuestionTests
{
    private static readonly WorkflowId Workflow = new(1, 2);
    private readonly ExecutorKernel _node = new();

    [Fact]
    public void Of_what_runs_it_says_so_at_once_to_whoever_asks()
    {
        _node.Dispatch(Workflow);
        _node.Forget();
        _node.Dispatch(Workflow);
        var answer = Assert.Single(_node.Given.OfType<SendToPeer>(), static send => send.Message is AttemptsRunning);
        Assert.Equal(ExecutorKernel.Planner, answer.To);
        Assert.Empty(_node.Given.OfType<StartTask>());
    }

    [Fact]
    public void Of_what_was_meant_for_an_earlier_life_it_says_nothing_and_begins_nothing()
    {
        _node.Hear(ExecutorKernel.Planner, new Dispatch(new AttemptId(Workflow, 0, 0, 1, 9), 1, 0, 1, "builtin:echo", "{}"u8.ToArray(), TimeSpan.FromSeconds(30)));
        Assert.Empty(_node.Given.OfType<StartTask>());
        Assert.DoesNotContain(_node.Given.OfType<SendToPeer>(), static send => send.Message is AttemptHandedBack);
    }
}
