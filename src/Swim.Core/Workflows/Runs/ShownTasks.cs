using Swim.Core.Contract;

namespace Swim.Core.Runs;

/// <summary>
/// The tasks of a run as its followers saw them last: only what changed since is shown anew. Of use while everything fits into one view:
/// then no task depends on how much room the others leave.
/// </summary>
internal sealed class ShownTasks(int count)
{
    private readonly TaskView?[] _views = new TaskView?[count];
    private readonly ViewRoom[] _taken = new ViewRoom[count];
    private ViewRoom _all;

    /// <summary>True while all that is known fits into one view.</summary>
    public bool Fits =>
        _all.Outputs <= ViewRoom.Full.Outputs && _all.Messages <= ViewRoom.Full.Messages && _all.Attempts <= ViewRoom.Full.Attempts;

    /// <summary>How the task was shown; null where that is out of date.</summary>
    public TaskView? this[int task] => _views[task];

    /// <summary>The task is shown so now, which took so much room.</summary>
    public void Keep(int task, TaskView view, ViewRoom taken)
    {
        Forget(task);
        (_views[task], _taken[task]) = (view, taken);
        _all += taken;
    }

    /// <summary>Something of the task changed, or of one on which it depends.</summary>
    public void Forget(int task)
    {
        if (_views[task] is null) return;
        _all -= _taken[task];
        _views[task] = null;
    }
}
