using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Queue;

/// <summary>At most one deadline for each task.</summary>
internal sealed class Deadlines(ReplicaCall call)
{
    private readonly SortedSet<(long Ticks, WorkflowId Workflow, int Task)> _ordered = [];
    private readonly Dictionary<TaskRef, long> _ticks = [];

    /// <summary>When the first is due.</summary>
    public long NextTicks => _ordered.Count == 0 ? long.MaxValue : _ordered.Min.Ticks;

    /// <summary>Those that are due by then, in their order.</summary>
    public IEnumerable<TaskRef> DueBy(long ticks) =>
        _ordered.TakeWhile(one => one.Ticks <= ticks).Select(static one => new TaskRef(one.Workflow, one.Task));

    public void Add(TaskRef task, TimeSpan after)
    {
        Remove(task);
        _ordered.Add((_ticks[task] = call.Now.After(after), task.Workflow, task.Task));
    }

    public void Remove(TaskRef task)
    {
        if (_ticks.Remove(task, out var ticks)) _ordered.Remove((ticks, task.Workflow, task.Task));
    }

    /// <summary>Takes out the first task whose time has come; null where there is none.</summary>
    public TaskRef? TakeDue()
    {
        if (NextTicks > call.Now.Ticks) return null;
        var task = new TaskRef(_ordered.Min.Workflow, _ordered.Min.Task);
        Remove(task);
        return task;
    }
}
