using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;
using Swim.Core.Runs;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// What other home owners refuse of this node's workflows. One that all of them refuse is set aside: it is on this node's disk and shown to
/// nobody. The word of one is never enough where there are more. Kept in memory: whoever refuses says so again.
/// </summary>
internal sealed class Refusals(ReplicaCall call, CellStore store, InitialSync initialSync, Predicate<NodeId> hasCopiedFrom)
{
    // By bucket, and only for workflows that are held here, which bounds it.
    private readonly SortedDictionary<int, SortedDictionary<WorkflowId, (HlcTimestamp Created, NodeId[] By)>> _words = [];

    /// <summary>Workflows set aside here since the start.</summary>
    public long SetAsideCount => store.SetAsideCount;

    // The refusing owner may not have heard of the join yet.
    private bool IsJoining => store.System.Origins.HasJoinAfter(GraceAgo);

    private HlcTimestamp GraceAgo =>
        HlcTimestamp.From(Math.Max(0, call.Now.WallMs - (long)call.Settings.Forgetting.Grace.TotalMilliseconds), 0);

    /// <summary>A node refuses workflows that this one offered.</summary>
    public void OnRefused(NodeId from, WorkflowsRefused refused)
    {
        if (IsJoining || !call.Placement.Map.IsHomeOwner(refused.Bucket, from) || store.Find(refused.Bucket) is not { } bucket) return;
        if (!_words.TryGetValue(refused.Bucket, out var words)) _words[refused.Bucket] = words = [];
        // A refusal names only the ID, and may arrive after a later use of the key has taken the place of the refused one.
        var held = refused.Workflows.Where(id => bucket.Find(id) is { } cells && !MayBeLaterUse(cells)).Distinct().ToList();
        foreach (var id in held) words[id] = (ScheduleVersions.SavedAt(bucket.Find(id)!), [.. RefusersOf(id).Union([from])]);
        // An exchange brings the origin of the other's cluster. Before it, nobody knows whose mark has refused.
        var others = OtherOwners(refused.Bucket);
        var isOwnCluster = others.TrueForAll(hasCopiedFrom) && HasSameOrigins(refused);
        var aside = isOwnCluster ? held.FindAll(id => others.TrueForAll(words[id].By.Contains)) : [];
        if (aside.Count > 0) SetAside(refused.Bucket, aside);
        foreach (var id in words.Keys.Where(id => bucket.Find(id) is null).ToList()) words.Remove(id);
        if (words.Count == 0) _words.Remove(refused.Bucket);
    }

    /// <summary>Forgets all refusals while clusters are joining. True where that frees a workflow from doubt.</summary>
    public bool TryForget()
    {
        if (_words.Count == 0 || !IsJoining) return false;
        _words.Clear();
        return true;
    }

    /// <summary>
    /// True where every other owner that is up refuses the workflow. It has probably ended and been deleted, and only an old copy of a
    /// directory still has it. It is not planned until an owner that is down has had its say.
    /// </summary>
    public bool IsInDoubt(WorkflowId id) => _words.Count > 0 && IsRefusedByAll(id);

    private bool IsRefusedByAll(WorkflowId id)
    {
        if (RefusersOf(id) is not [_, ..] refusers) return false;
        var others = OtherOwners(Buckets.BucketOf(id.Place));
        return others.Exists(refusers.Contains)
            && others.TrueForAll(owner => refusers.Contains(owner) || call.Placement.IsDown(owner));
    }

    /// <summary>
    /// The workflows about which another owner is asked before they are planned. Repair alone would not offer them, since that owner has
    /// seen their writes.
    /// </summary>
    public IReadOnlyList<OldWorkflow> ToAskAbout(int number)
    {
        if (store.Find(number) is not { } bucket) return [];
        if (!initialSync.IsUnderWay(number) && !_words.ContainsKey(number)) return [];
        var old = GraceAgo;
        return [.. bucket.Workflows
            .Where(cells => ScheduleVersions.SavedAt(cells) < old && cells.Find(CellKind.Definition, default) is not null)
            .Where(static cells => !HasEnded(cells))
            .Take(WorkflowsRefused.CountMax)
            .Select(static cells => new OldWorkflow(cells.Id, ScheduleVersions.SavedAt(cells)))];
    }

    private bool MayBeLaterUse(WorkflowCells cells) =>
        store.FollowsQuarantined(cells) || ScheduleVersions.CurrentOf(cells)?.Timestamp >= GraceAgo;

    // An origin that is unwritten or on its way may yet show a join. Whoever refuses says so again afterwards.
    private bool HasSameOrigins(WorkflowsRefused refused) =>
        !store.System.Origins.IsOwnUnwritten && (refused.Origins == 0 || refused.Origins == store.System.Origins.Digest);

    private static bool HasEnded(WorkflowCells cells) =>
        cells.Id.Content != ScheduleCommand.Content && DerivedRun.Of(cells).Summary?.Outcome.IsTerminal() == true;

    // What was said of an earlier use of the same key does not count.
    private NodeId[] RefusersOf(WorkflowId id) =>
        _words.TryGetValue(Buckets.BucketOf(id.Place), out var words) && words.TryGetValue(id, out var word)
        && store.Find(id) is { } cells && word.Created == ScheduleVersions.SavedAt(cells)
            ? word.By
            : [];

    private List<NodeId> OtherOwners(int bucket) => [.. call.Placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != call.Self)];

    private void SetAside(int bucket, List<WorkflowId> refused)
    {
        // Ended children are not asked about, and would be taken for those of a later use of the key.
        var roots = refused.ToHashSet();
        var workflows = store.Find(bucket)!.Workflows.Where(cells => roots.Contains(cells.Id) || roots.Contains(cells.RootId))
            .Select(static cells => cells.Id).ToList();
        store.Forget(new Forgetting(bucket, HlcTimestamp.Zero, [], workflows));
        foreach (var id in workflows) call.Outbox.Notify(new WorkflowSetAside(id));
    }
}
