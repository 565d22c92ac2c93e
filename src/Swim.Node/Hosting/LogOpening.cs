using Swim.Core.Membership;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>Opens a node's log at its start, gives the state loop what is in it, and reports what is damaged.</summary>
internal sealed class LogOpening(NodeOptions node, IDisk disk, StateLoop state, NodeLog lines, NodeMetrics metrics)
{
    private const int FirstSegmentBytes = 2 << 20;

    /// <summary>Others have what this node cannot read any more; without others it goes on only if told to.</summary>
    public CellLog Open(Identity identity, out RecoveryReport report)
    {
        if (identity.IsRecovered) lines.History.IdentityRecovered();
        var hasOthers = HasOtherOwners(identity);
        var bytes = node.CheckpointMib << 20;
        var options = new CellLogOptions
        {
            Owner = identity.Id,
            CheckpointBytes = bytes,
            SegmentBytes = node.SegmentBytes,
            FirstSegmentBytes = FirstSegmentBytes,
            PendingBytesMax = (int)Math.Min(new CellLogOptions().PendingBytesMax, node.Memory.OfBuffer / 4),
            AcceptsDamage = hasOthers || node.AcceptLogDamage,
        };
        try
        {
            state.ReadHistoryFrom(disk);
            var log = CellLog.Open(disk, options, state.Receiver, out report);
            if (report.DamagedBuckets > 0 && !options.AcceptsDamage)
                throw new DamagedStateException(node.DataDirectory, $"{report.DamagedBuckets} buckets of the checkpoint are damaged.");
            if (report.DamagedBuckets > 0 && !hasOthers && state.RebuildIndex(disk) is var found and > 0) lines.History.IndexRebuilt(found);
            state.OnRecovered(report.LastPosition);
            ReadAside(options);
            Tell(report,
                hasOthers ? "This node restores them from the other owners" : "This node knows no other owner, and continues without them");
            return log;
        }
        catch (CorruptLogException damage) when (damage.CanGoOn)
        {
            throw new DamagedStateException(node.DataDirectory, damage.Message);
        }
    }

    // A seed may be this node itself. So seeds count only where the list of members is lost and the node is not meant to begin alone.
    private bool HasOtherOwners(Identity identity)
    {
        if (node.Replicas == 1) return false;
        if (identity.Known.Count == 0) return node.Seeds.Count > 0 && !node.Bootstrap && node.InitialMembers != 1;
        return identity.Known.Any(member => member.Id != identity.Id && member.State != MemberState.Left);
    }

    // What a life of this node held that was removed: looked at, never merged.
    private void ReadAside(CellLogOptions options)
    {
        if (QuarantinedLog.Read(disk, options, state.AsideReceiver) is var unreadable and > 0) lines.AsideUnreadable(unreadable);
        state.BeginUnreplicatedData();
    }

    private void Tell(RecoveryReport report, string next)
    {
        if (report.DroppedBytes > 0) lines.TornTail(report.DroppedBytes, report.TornOffset, report.TornFile);
        if (report.DamagedBuckets > 0) lines.DamagedState(report.DamagedBuckets, next);
        foreach (var damage in report.Damage)
        {
            var which = damage.Buckets is { } buckets ? $"buckets {string.Join(", ", buckets)}" : "all buckets";
            lines.DamagedLog(damage.First, damage.Last, damage.Bytes, damage.Offset, damage.File, which, next);
        }

        metrics.Log.Damaged(report.DamagedBuckets, report.Damage.Count);
    }
}
