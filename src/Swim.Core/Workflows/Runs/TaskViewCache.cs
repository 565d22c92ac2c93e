using Swim.Core.Contract;

namespace Swim.Core.Workflows;

/// <summary>
/// Caches the task views of a run that clients are watching, so that only the changed tasks are rendered again. The cache is usable only
/// while all tasks fit within the size limits of one view. Beyond that, a task's view depends on how much space the earlier tasks leave.
/// </summary>
internal sealed class TaskViewCache(int taskCount)
{
    private readonly TaskView?[] _views = new TaskView?[taskCount];
    private readonly ViewBudget[] _sizes = new ViewBudget[taskCount];
    private ViewBudget _totalSize;

    /// <summary>True while all cached task views together fit within the limits of one workflow view.</summary>
    public bool Fits =>
        _totalSize.Outputs <= ViewBudget.Full.Outputs && _totalSize.Messages <= ViewBudget.Full.Messages
            && _totalSize.Attempts <= ViewBudget.Full.Attempts;

    /// <summary>The cached view of a task, or null if that view is outdated.</summary>
    public TaskView? this[int task] => _views[task];

    /// <summary>Stores a task's view together with the space that it takes.</summary>
    public void Set(int task, TaskView view, ViewBudget size)
    {
        Invalidate(task);
        (_views[task], _sizes[task]) = (view, size);
        _totalSize += size;
    }

    /// <summary>Discards a task's view, because the task or one of its dependencies has changed.</summary>
    public void Invalidate(int task)
    {
        if (_views[task] is null) return;
        _totalSize -= _sizes[task];
        _views[task] = null;
    }
}
