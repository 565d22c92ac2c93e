using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides which workflows a node in a minority holds back. The other members may have cancelled or finished anything that they have, so
/// it continues only what it knows to be on its own side. In case of doubt, a workflow waits.
/// </summary>
internal sealed class MinorityWork(TurnContext turn, CellStore store, ReplicationAcks acks)
{
    // Every fault is noticed within this time. An older workflow was replicated, even if the members that stored it have been removed.
    private const long DetectionMs = 120_000;

    // Acknowledgments are kept only in memory, so they say nothing about the writes up to this time.
    private HlcTimestamp? _started;

    /// <summary>Must be called before this node's first write.</summary>
    public void OnPlacement() => _started ??= store.Clock.Last;

    /// <summary>Returns true if this node is in a minority, and members on the other side may have the workflow or schedule.</summary>
    public bool Holds(WorkflowCells? cells)
    {
        if (turn.Minority is not { } side || (cells?.Root ?? cells) is not { } root) return false;

        // A workflow method needs a quorum of its owners, and so does its cancellation.
        if (cells!.MethodRoot is not null) return false;

        // A lock must expire on each side, or it would stay taken for as long as the partition lasts.
        if (root.Submission?.Key.StartsWith(GeneratedKeyPrefixes.HangfireLock, StringComparison.Ordinal) == true) return false;

        // Applications save their schedules on both sides, and each side would submit the same occurrence.
        if (ScheduleVersions.IsSchedule(root.Id) || (root.Submission is { Key: var key } && Timetables.IsRunKey(key))) return true;
        var owners = turn.Placement.Map.HomeOwners(root.Bucket).ToArray();
        return owners.Any(owner => owner != turn.Self && !side.JoinedMsByPeer.ContainsKey(owner))
            && (SharesKey(root) || !IsNew(root, side));
    }

    // The other side can cancel, replace or repeat a job through its reusable key, without having the job. `KeyArbiter` holds only the jobs
    // that arrive after this node has noticed, and only from level 7.
    private bool SharesKey(WorkflowCells root) =>
        root is { HasReusableKey: true, AwaitsKey: false, Phase: WorkflowPhase.Active, Submission.Key: var key }
        && !GeneratedKeyPrefixes.Matches(key) && store.System.Level.IsActive(ClusterVersion.V7);

    private bool IsNew(WorkflowCells root, MinoritySide side)
    {
        if (root.Find(CellKind.Definition, default) is not { } definition) return false;
        var createdMs = definition.Timestamp.PhysicalMs;
        if (definition.Node != turn.Self)
            return side.JoinedMsByPeer.TryGetValue(definition.Node, out var joinedMs) && createdMs >= joinedMs;
        if (definition.Dot.Writer != store.Writer || definition.Timestamp <= _started || createdMs < side.SinceMs - DetectionMs)
            return false;
        return acks.RecipientsOf(root.Bucket, definition.Dot.Seq).All(side.JoinedMsByPeer.ContainsKey);
    }
}
