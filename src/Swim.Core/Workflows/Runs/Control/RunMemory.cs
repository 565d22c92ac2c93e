using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>What the planner of a run keeps to save work. All of it can be made anew from the cells.</summary>
internal sealed class RunMemory
{
    /// <summary>What tells the elements of a loop apart.</summary>
    public ulong[]? ElementKeys { get; set; }

    /// <summary>The children that have not ended, each behind the task that started it.</summary>
    public SortedSet<(int Task, WorkflowId Id)> Children => field ??= [];

    /// <summary>Of a top-level workflow: those of its tree whose tasks its pause holds back.</summary>
    public SortedSet<WorkflowId> Paused => field ??= [];

    /// <summary>Of a loop: the workflows below each task that wait for its element to get a place. Null until one does.</summary>
    public Dictionary<int, SortedSet<WorkflowId>>? Held { get; set; }

    /// <summary>The order of its history, as of the latest change in its tree.</summary>
    public (long Version, History.HistoryMark[] Marks) History { get; set; }

    /// <summary>Of a child: its version and its task's status when the two were last compared.</summary>
    public (long Version, ulong Status) Compared { get; set; }

    /// <summary>Of a top-level workflow: the waits of its tree, by the hash of the event's name.</summary>
    public Dictionary<ulong, SortedSet<(WorkflowId Workflow, int Task)>> Listeners => field ??= [];

    /// <summary>
    /// The names of events that listeners were not told of. Null while waits that have ended may be missing among those.
    /// </summary>
    public SortedSet<ulong>? NewEvents { get; set; }

    /// <summary>Of a top-level workflow: the tasks of its tree. Unless exact, those of past rounds may be among them.</summary>
    public (int Count, bool IsExact)? Tree { get; set; }

    /// <summary>The stamp from which its timeout counts, where that was in the future, and when it was first seen.</summary>
    public (ulong Stamp, long Ticks) SeenAhead { get; set; }

    /// <summary>Another node may have planned meanwhile.</summary>
    public void Invalidate() => (NewEvents, Tree) = (null, null);

    public void OnEvent(ulong name) => NewEvents?.Add(name);
}
