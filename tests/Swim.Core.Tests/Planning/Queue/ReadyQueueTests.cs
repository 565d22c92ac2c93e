using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning.Queue;

/// <summary>In which order ready tasks get slots.</summary>
public sealed class ReadyQueueTests
{
    private static readonly WorkflowId A = new(2, 1);
    private static readonly WorkflowId B = new(1, 1);
    private readonly ReadyQueue _queue = new();

    [Fact]
    public void Whoever_came_first_goes_first_also_when_it_comes_again()
    {
        _queue.Enter(A, 3, new(""));
        _queue.Enter(B, 0, new(""));
        _queue.Enter(A, 1, new(""));
        _queue.Enter(A, 3, new(""));
        Assert.Equal(3, _queue.Count);
        Assert.Equal([(A, 3), (B, 0), (A, 1)], TakeAll(static _ => true));
        Assert.Equal(0, _queue.Count);
    }

    [Fact]
    public void A_task_that_nobody_can_run_holds_up_only_its_like()
    {
        _queue.Enter(A, 0, new("shell"));
        _queue.Enter(A, 1, new(""));
        _queue.Enter(A, 2, new("shell"));
        _queue.Enter(A, 3, new("http"));
        Assert.Equal([(A, 1), (A, 3)], TakeAll(static need => need.Tool != "shell"));
        Assert.Equal(1, _queue.BeforeOf(A, 2));
        Assert.Equal([(A, 0), (A, 2)], TakeAll(static _ => true));
    }

    [Fact]
    public void Who_need_not_run_any_more_is_not_counted()
    {
        for (var task = 0; task < 3; task++) _queue.Enter(A, task, new(""));
        _queue.Enter(B, 0, new("shell"));
        _queue.Leave(A, 0);
        _queue.Leave(A, 7);
        Assert.Equal(0, _queue.BeforeOf(A, 1));
        Assert.Null(_queue.BeforeOf(A, 0));
        Assert.Equal(2, _queue.CountOf(static need => need.Tool.Length == 0));
        Assert.Equal(1, _queue.CountOf(static need => need.Tool == "shell"));
        _queue.Keep(static workflow => workflow == B);
        Assert.Equal([(B, 0)], TakeAll(static _ => true));
    }

    private List<(WorkflowId, int)> TakeAll(Func<TaskNeed, bool> hasSlot)
    {
        var taken = new List<(WorkflowId, int)>();
        while (_queue.TakeNext(hasSlot) is { } next) taken.Add((next.Workflow, next.Task));
        return taken;
    }
}
