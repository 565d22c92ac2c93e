using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// What other home owners refuse of this node's workflows. One that all of them refuse is set aside: it is on this node's disk and shown to
/// nobody. The word of one is never enough where there are more. Kept in memory: whoever refuses says so again.
/// </summary>
internal sealed class Refusals(ReplicaCall call, CellStore store)
{
    /// <summary>Workflows for which words are counted at once; others wait.</summary>
    public const int CountMax = 4_096;

    private readonly SortedDictionary<WorkflowId, SortedSet<NodeId>> _words = [];
    private ulong _ring;

    /// <summary>Workflows set aside here since the start.</summary>
    public long SetAsideCount { get; private set; }

    /// <summary>A node refuses workflows that this one offered.</summary>
    public void OnRefused(NodeId from, WorkflowsRefused refused)
    {
        if (_ring != call.Placement.Map.Fingerprint) _words.Clear();
        _ring = call.Placement.Map.Fingerprint;
        if (!call.Placement.Map.IsHomeOwner(refused.Bucket, from) || store.Find(refused.Bucket) is not { } bucket) return;
        var aside = refused.Workflows.Where(id => bucket.Find(id) is not null && IsRefusedByAll(from, id, refused.Bucket)).Distinct().ToList();
        if (aside.Count == 0) return;
        store.Forget(new Forgetting(refused.Bucket, HlcTimestamp.Zero, [], aside));
        SetAsideCount += aside.Count;
        foreach (var id in aside)
        {
            _words.Remove(id);
            call.Outbox.Notify(new WorkflowSetAside(id));
        }
    }

    /// <summary>
    /// True where every other owner that is up refuses the workflow. It has probably ended and been deleted, and only an old copy of a
    /// directory still has it. It is not planned until an owner that is down has had its say.
    /// </summary>
    public bool IsInDoubt(WorkflowId id)
    {
        if (_words.Count == 0 || _ring != call.Placement.Map.Fingerprint || !_words.TryGetValue(id, out var words)) return false;
        foreach (var home in call.Placement.Map.HomeOwners(Buckets.BucketOf(id.Place)))
        {
            if (home != call.Self && !words.Contains(home) && !call.Placement.IsDown(home)) return false;
        }

        return !InjectedBugs.Is(Mutant.OldCopyPlansAtOnce);
    }

    private bool IsRefusedByAll(NodeId from, WorkflowId id, int bucket)
    {
        if (!_words.TryGetValue(id, out var words))
        {
            if (_words.Count >= CountMax) return false;
            _words[id] = words = [];
        }

        words.Add(from);
        foreach (var home in call.Placement.Map.HomeOwners(bucket))
        {
            if (home != call.Self && !words.Contains(home)) return false;
        }

        return true;
    }
}
