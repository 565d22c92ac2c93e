using Swim.Core.Contract;

namespace Swim.Core.Runs;

/// <summary>
/// Caches the task views of a run that clients are watching, so that only the changed tasks are rendered again. The cache is usable only
/// while all tasks fit within the size limits of one view. Beyond that, a task's view depends on how much space the earlier tasks leave.
/// </summary>
internal sealed class ShownTasks(int count)
{
    private readonly TaskView?[] _views = new TaskView?[count];
    private readonly ViewRoom[] _taken = new ViewRoom[count];
    private ViewRoom _all;

    /// <summary>True while all cached task views together fit within the limits of one workflow view.</summary>
    public bool Fits =>
        _all.Outputs <= ViewRoom.Full.Outputs && _all.Messages <= ViewRoom.Full.Messages && _all.Attempts <= ViewRoom.Full.Attempts;

    /// <summary>The cached view of a task, or null if that view is outdated.</summary>
    public TaskView? this[int task] => _views[task];

    /// <summary>Stores a task's view together with the space that it takes.</summary>
    public void Keep(int task, TaskView view, ViewRoom taken)
    {
        Forget(task);
        (_views[task], _taken[task]) = (view, taken);
        _all += taken;
    }

    /// <summary>Discards a task's view, because the task or one of its dependencies has changed.</summary>
    public void Forget(int task)
    {
        if (_views[task] is null) return;
        _all -= _taken[task];
        _views[task] = null;
    }
}
