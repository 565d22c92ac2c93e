using Swim.Core.Membership;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>Opens a node's write-ahead log at startup, replays it into the state loop, and reports any damage.</summary>
internal sealed class LogOpening(NodeOptions node, IDisk disk, StateLoop state, NodeLog lines, NodeMetrics metrics)
{
    private const int FirstSegmentBytes = 2 << 20;

    /// <summary>
    /// Opens and replays the log. Damaged data is accepted if other owners can restore it. Otherwise, the node starts only with
    /// <c>--accept-log-damage</c>.
    /// </summary>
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

    // A seed may be this node itself. So seeds count only if the member list is lost, and the node isn't configured to start alone.
    private bool HasOtherOwners(Identity identity)
    {
        if (node.Replicas == 1) return false;
        if (identity.Known.Count == 0) return node.Seeds.Count > 0 && !node.Bootstrap && node.InitialMembers != 1;
        return identity.Known.Any(member => member.Id != identity.Id && member.State != MemberState.Left);
    }

    // Reads the logs that were quarantined when this node was removed from its cluster. They are only checked for data that no other node
    // has, and are never merged.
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
