using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The in-memory indexes that the planner keeps for one run, to avoid repeated work. Nothing here is stored or replicated, and all of it
/// can be rebuilt from the run's cells. A workflow's tree consists of the workflow and all of its descendants, and an element is one
/// iteration of a loop.
/// </summary>
internal sealed class PlannerCache
{
    // The monotonic time at which this node first missed a cell of each manual retry.
    private Dictionary<(int? Task, int Generation), long>? _retryMissingSince;

    /// <summary>
    /// For a loop, the hash that identifies each element. The idempotency keys of the element's tasks are derived from it.
    /// </summary>
    public ulong[]? ElementKeys { get; set; }

    /// <summary>The unfinished child workflows, ordered by the task that started them.</summary>
    public SortedSet<(int Task, WorkflowId Id)> Children => field ??= [];

    /// <summary>For a top-level workflow, the workflows in its tree whose tasks are blocked by its pause.</summary>
    public SortedSet<WorkflowId> Paused => field ??= [];

    /// <summary>
    /// For a loop, the descendant workflows of each task that wait until the loop admits that task's element. Null until one has to wait.
    /// </summary>
    public Dictionary<int, SortedSet<WorkflowId>>? BlockedByTask { get; set; }

    /// <summary>
    /// The sorted entries of the workflow's history. <c>Version</c> is the highest change counter in the workflow's tree at the time of
    /// sorting, so the entries are outdated once it differs.
    /// </summary>
    public (long Version, HistoryEntryRef[] Entries) History { get; set; }

    /// <summary>
    /// For a child workflow, its version and the timestamp of its parent task's status when the planner last compared the two.
    /// </summary>
    public (long Version, ulong Status) LastCompared { get; set; }

    /// <summary>For a workflow that stores events, the waits in its tree, by the hash of the event's name.</summary>
    public Dictionary<ulong, SortedSet<(WorkflowId Workflow, int Task)>> Listeners => field ??= [];

    /// <summary>
    /// The name hashes of the events that haven't been delivered to <c>Listeners</c> yet. Null if <c>Listeners</c> may be missing finished
    /// waits, in which case the whole tree is searched.
    /// </summary>
    public SortedSet<ulong>? NewEvents { get; set; }

    /// <summary>
    /// For a workflow that stores events, the approvals in its tree that have started, by the event's name. Entries may be outdated. Null
    /// until an approval starts.
    /// </summary>
    public Dictionary<string, SortedSet<(WorkflowId Workflow, int Task)>>? Approvals { get; set; }

    /// <summary>For a workflow that stores events, the timestamps of those that have completed a wait. Null until needed.</summary>
    public HashSet<ulong>? UsedEvents { get; set; }

    /// <summary>Whether the workflow's document has waits that one signal would complete by mistake, or null if not yet known.</summary>
    public bool? SharesEvents { get; set; }

    /// <summary>
    /// For a finished child workflow, the events of the waits in its tree, and the timestamp of its parent task's status at that time.
    /// </summary>
    public (ulong Status, HashSet<string>? Names) TreeEvents { get; set; }

    /// <summary>
    /// For a top-level workflow, the number of tasks in its tree. Unless it is exact, it may include the tasks of earlier rounds.
    /// </summary>
    public (int Count, bool IsExact)? TreeTaskCount { get; set; }

    /// <summary>
    /// Set if the workflow's timeout counts from a timestamp in the future, which a wrong clock can cause. It holds that timestamp, and the
    /// monotonic time at which this node first saw it. The timeout then counts from that time.
    /// </summary>
    public (ulong Stamp, long Ticks) FutureStart { get; set; }

    /// <summary>Discards the values that are outdated if another node has planned the run in the meantime.</summary>
    public void Invalidate() => (NewEvents, TreeTaskCount, Approvals, TreeEvents) = (null, null, null, default);

    /// <summary>
    /// Call this while a cell is missing from the manual retry that started this generation of a task, or of the workflow if the task is
    /// null. Returns true once it has been missing for so long that it is assumed to have been lost with its writer's disk.
    /// </summary>
    public bool IsRetryLost(int? task, int generation, Now now)
    {
        (_retryMissingSince ??= []).TryAdd((task, generation), now.Ticks);
        return now.Since(_retryMissingSince[(task, generation)]).TotalMilliseconds >= FlowCodes.LostAfterMs;
    }

    public void OnEvent(ulong nameHash) => NewEvents?.Add(nameHash);
}
