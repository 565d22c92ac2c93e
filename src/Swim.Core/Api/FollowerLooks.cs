using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>
/// When to look at a workflow for those who follow it, and what the last look wrote. Each look costs a little for every task, so those who
/// follow a large one are told of its changes less often.
/// </summary>
internal sealed class FollowerLooks(ReplicaCall call, CellStore store)
{
    private const int RecentMax = 4;

    // A workflow of 1,000 tasks is looked at every 10 ms at most.
    private static readonly TimeSpan LookPerTask = TimeSpan.FromMicroseconds(10);

    private readonly SortedDictionary<WorkflowId, Look> _looks = [];

    /// <summary>True when it is time for another look, which is then noted; always where <paramref name="isUrgent"/>.</summary>
    public bool TryLook(WorkflowId workflow, RunState run, bool isUrgent)
    {
        if (!_looks.TryGetValue(workflow, out var look)) (_looks[workflow], isUrgent) = (look = new Look(), true);
        var tasks = run.Definition.Tasks.Count + (run.Method?.JournalIfRead?.OpenCount ?? 0);
        if (!isUrgent && call.Now.Since(look.Ticks) < tasks * LookPerTask) return false;
        look.Ticks = call.Now.Ticks;
        return true;
    }

    /// <summary>The fingerprint of what the last look saw.</summary>
    public ulong FingerprintOf(WorkflowView view)
    {
        var look = _looks[view.Id];
        var hash = look.Hasher.Of(view);
        look.Recent.RemoveAll(seen => seen.Hash == hash);
        if (look.Recent.Count == RecentMax) look.Recent.RemoveAt(0);
        look.Recent.Add((hash, view.Tasks));
        return hash;
    }

    /// <summary>The view for a follower: only the tasks that changed, where it has what a recent look saw.</summary>
    public Shown Show(WorkflowView view, GetCommand get)
    {
        var known = get.TakesChanges ? _looks.GetValueOrDefault(view.Id)?.Recent.Find(seen => seen.Hash == get.Known).Tasks : null;
        if (known is null) return new Shown(view);
        // A fingerprint says nothing of past attempts.
        var changed = view.Tasks.Where((task, at) => !ReferenceEquals(task, known[at]) || task.Attempts.Count > 0);
        return new Shown(view with { Tasks = [.. changed] }) { IsChanges = true };
    }

    /// <summary>Time has passed: what was kept for followers who are gone is dropped.</summary>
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
