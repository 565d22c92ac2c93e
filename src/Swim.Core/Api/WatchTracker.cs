using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Tracks the workflows that clients are watching, for <c>GetServer</c>. It limits how often each workflow's view is rebuilt, and remembers
/// the recent views, so that a client can be sent only the tasks that changed. Building a view takes time for every task, so a large
/// workflow is checked less often.
/// </summary>
internal sealed class WatchTracker(TurnContext turn, CellStore store)
{
    private const int RecentViewsMax = 4;

    // For example, a workflow with 1,000 tasks is checked at most every 10 ms.
    private static readonly TimeSpan IntervalPerTask = TimeSpan.FromMicroseconds(10);

    private readonly SortedDictionary<WorkflowId, Watch> _watches = [];

    /// <summary>
    /// Returns true if the workflow is due for another check, and records that check. It always returns true if <paramref name="isUrgent"/>
    /// is set.
    /// </summary>
    public bool TryBeginCheck(WorkflowId workflow, RunState run, bool isUrgent)
    {
        if (!_watches.TryGetValue(workflow, out var watch)) (_watches[workflow], isUrgent) = (watch = new Watch(), true);
        var taskCount = run.Definition.Tasks.Count + (run.Method?.JournalIfRead?.OpenCount ?? 0);
        if (!isUrgent && turn.Now.Since(watch.LastCheckTicks) < taskCount * IntervalPerTask) return false;
        watch.LastCheckTicks = turn.Now.Ticks;
        return true;
    }

    /// <summary>Returns the view's fingerprint, and remembers the view's tasks under that fingerprint.</summary>
    public ulong FingerprintOf(WorkflowView view)
    {
        var watch = _watches[view.Id];
        var hash = watch.Hasher.Of(view);
        watch.RecentViews.RemoveAll(recent => recent.Hash == hash);
        if (watch.RecentViews.Count == RecentViewsMax) watch.RecentViews.RemoveAt(0);
        watch.RecentViews.Add((hash, view.Tasks));
        return hash;
    }

    /// <summary>
    /// Returns the reply for a watching client. If the client has one of the recent views, the reply contains only the changed tasks.
    /// </summary>
    public Shown ToReply(WorkflowView view, GetCommand get)
    {
        var knownTasks = get.AcceptsDelta
            ? _watches.GetValueOrDefault(view.Id)?.RecentViews.Find(recent => recent.Hash == get.Known).Tasks
            : null;
        if (knownTasks is null) return new Shown(view);
        // A fingerprint doesn't cover past attempts, so tasks that have any are always sent.
        var changed = view.Tasks.Where((task, at) => !ReferenceEquals(task, knownTasks[at]) || task.Attempts.Count > 0);
        return new Shown(view with { Tasks = [.. changed] }) { IsDelta = true };
    }

    /// <summary>Drops the state of the workflows that are no longer being watched.</summary>
    public void OnTick()
    {
        foreach (var (workflow, watch) in _watches.ToList())
        {
            if (turn.Now.Since(watch.LastCheckTicks) < turn.Settings.CommandTimeout) continue;
            _watches.Remove(workflow);
            if (store.Find(workflow) is { } cells) DerivedRun.Of(cells).DropViewCache();
        }
    }

    private sealed class Watch
    {
        public long LastCheckTicks { get; set; }

        public ViewHasher Hasher { get; } = new();
        public List<(ulong Hash, IReadOnlyList<TaskView> Tasks)> RecentViews { get; } = [];
    }
}
