using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>
/// When to look at a workflow for those who follow it, and what the last look wrote. Each look costs a little for every task, so those who
/// follow a large one are told of its changes less often.
/// </summary>
internal sealed class FollowerLooks(ReplicaState state)
{
    // A workflow of 1,000 tasks is looked at every 10 ms at most.
    private static readonly TimeSpan LookPerTask = TimeSpan.FromMicroseconds(10);

    private readonly SortedDictionary<WorkflowId, Look> _looks = [];

    /// <summary>True when it is time for another look, which is then noted; always where <paramref name="isUrgent"/>.</summary>
    public bool TryLook(WorkflowId workflow, RunState run, bool isUrgent)
    {
        if (!_looks.TryGetValue(workflow, out var look)) (_looks[workflow], isUrgent) = (look = new Look(), true);
        if (!isUrgent && state.Now.Since(look.Ticks) < run.Definition.Tasks.Count * LookPerTask) return false;
        look.Ticks = state.Now.Ticks;
        return true;
    }

    /// <summary>The fingerprint of what the last look saw.</summary>
    public ulong FingerprintOf(WorkflowView view) => _looks[view.Id].Hasher.Of(view);

    /// <summary>Time has passed: what was kept for followers who are gone is dropped.</summary>
    public void Tend()
    {
        foreach (var (workflow, look) in _looks.ToList())
        {
            if (state.Now.Since(look.Ticks) < state.Settings.CommandTimeout) continue;
            _looks.Remove(workflow);
            if (state.Store.Find(workflow) is { } cells) DerivedRun.Of(cells).StopShowing();
        }
    }

    private sealed class Look
    {
        public long Ticks { get; set; }

        public ViewHasher Hasher { get; } = new();
    }
}
