using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>
/// Tracks the workflows that clients are watching, for <c>GetServer</c>. It limits how often each workflow's view is rebuilt, and remembers
/// the recent views, so that a client can be sent only the tasks that changed. Building a view takes time for every task, so a large
/// workflow is checked less often.
/// </summary>
internal sealed class FollowerLooks(ReplicaCall call, CellStore store)
{
    private const int RecentMax = 4;

    // For example, a workflow with 1,000 tasks is checked at most every 10 ms.
    private static readonly TimeSpan LookPerTask = TimeSpan.FromMicroseconds(10);

    private readonly SortedDictionary<WorkflowId, Look> _looks = [];

    /// <summary>
    /// Returns true if the workflow is due for another check, and records that check. It always returns true if <paramref name="isUrgent"/>
    /// is set.
    /// </summary>
    public bool TryLook(WorkflowId workflow, RunState run, bool isUrgent)
    {
        if (!_looks.TryGetValue(workflow, out var look)) (_looks[workflow], isUrgent) = (look = new Look(), true);
        var tasks = run.Definition.Tasks.Count + (run.Method?.JournalIfRead?.OpenCount ?? 0);
        if (!isUrgent && call.Now.Since(look.Ticks) < tasks * LookPerTask) return false;
        look.Ticks = call.Now.Ticks;
        return true;
    }

    /// <summary>Returns the view's fingerprint, and remembers the view's tasks under that fingerprint.</summary>
    public ulong FingerprintOf(WorkflowView view)
    {
        var look = _looks[view.Id];
        var hash = look.Hasher.Of(view);
        look.Recent.RemoveAll(seen => seen.Hash == hash);
        if (look.Recent.Count == RecentMax) look.Recent.RemoveAt(0);
        look.Recent.Add((hash, view.Tasks));
        return hash;
    }

    /// <summary>
    /// Returns the reply for a watching client. If the client has one of the recent views, the reply contains only the changed tasks.
    /// </summary>
    public Shown Show(WorkflowView view, GetCommand get)
    {
        var known = get.TakesChanges ? _looks.GetValueOrDefault(view.Id)?.Recent.Find(seen => seen.Hash == get.Known).Tasks : null;
        if (known is null) return new Shown(view);
        // A fingerprint doesn't cover past attempts, so tasks that have any are always sent.
        var changed = view.Tasks.Where((task, at) => !ReferenceEquals(task, known[at]) || task.Attempts.Count > 0);
        return new Shown(view with { Tasks = [.. changed] }) { IsChanges = true };
    }

    /// <summary>Drops the state of the workflows that are no longer being watched.</summary>
    public void Tend()
    {
        foreach (var (workflow, look) in _looks.ToList())
        {
            if (call.Now.Since(look.Ticks) < call.Settings.CommandTimeout) continue;
            _looks.Remove(workflow);
            if (store.Find(workflow) is { } cells) DerivedRun.Of(cells).StopShowing();
        }
    }

    private sealed class Look
    {
        public long Ticks { get; set; }

        public ViewHasher Hasher { get; } = new();
        public List<(ulong Hash, IReadOnlyList<TaskView> Tasks)> Recent { get; } = [];
    }
}
