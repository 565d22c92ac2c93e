using Swim.Core.Membership;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>Opens a node's write-ahead log at startup, replays it into the state loop, and reports any damage.</summary>
internal sealed class LogOpener(NodeOptions nodeOptions, IDisk disk, StateLoop state, NodeLog nodeLog, NodeMetrics metrics)
{
    private const int FirstSegmentBytes = 2 << 20;

    /// <summary>
    /// Opens and replays the log. Damaged data is accepted if other owners can restore it. Otherwise, the node starts only with
    /// <c>--accept-log-damage</c>.
    /// </summary>
    public CellLog Open(NodeIdentity identity, out RecoveryReport report)
    {
        if (identity.IsRecovered) nodeLog.History.IdentityRecovered();
        var hasOtherOwners = HasOtherOwners(identity);
        var bytes = nodeOptions.CheckpointMib << 20;
        var options = new CellLogOptions
        {
            Owner = identity.Id,
            CheckpointBytes = bytes,
            SegmentBytes = nodeOptions.SegmentBytes,
            FirstSegmentBytes = FirstSegmentBytes,
            PendingBytesMax = (int)Math.Min(new CellLogOptions().PendingBytesMax, nodeOptions.Memory.OfBuffer / 4),
            AcceptsDamage = hasOtherOwners || nodeOptions.AcceptLogDamage,
        };
        try
        {
            state.ReadHistoryFrom(disk);
            var log = CellLog.Open(disk, options, state.Receiver, out report);
            if (report.DamagedBuckets > 0 && !options.AcceptsDamage)
                throw new DamagedStateException(
                    nodeOptions.DataDirectory, $"{report.DamagedBuckets} buckets of the checkpoint are damaged.");
            if (report.DamagedBuckets > 0 && !hasOtherOwners && state.RebuildIndex(disk) is var recovered and > 0)
                nodeLog.History.IndexRebuilt(recovered);
            state.RequireLogLevel = log.RequireLevel;
            state.OnRecovered(report.LastPosition);
            ReadQuarantinedLogs(options);
            state.KeepRateStartsIn(disk);
            ReportDamage(report,
                hasOtherOwners
                    ? "This node restores them from the other owners"
                    : "This node knows no other owner, and continues without them");
            return log;
        }
        catch (CorruptLogException damage) when (damage.CanGoOn)
        {
            throw new DamagedStateException(nodeOptions.DataDirectory, damage.Message);
        }
    }

    // A seed may be this node itself. So seeds count only if the member list is lost, and the node isn't configured to start alone.
    private bool HasOtherOwners(NodeIdentity identity)
    {
        if (nodeOptions.Replicas == 1) return false;
        if (identity.SavedMembers.Count == 0)
            return nodeOptions.Seeds.Count > 0 && !nodeOptions.Bootstrap && nodeOptions.InitialMembers != 1;
        return identity.SavedMembers.Any(member => member.Id != identity.Id && member.State != MemberState.Left);
    }

    // Reads the logs that were quarantined when this node was removed from its cluster. They are only checked for data that no other node
    // has, and are never merged.
    private void ReadQuarantinedLogs(CellLogOptions options)
    {
        if (QuarantinedLog.Read(disk, options, state.QuarantinedLogReceiver) is var unreadable and > 0) nodeLog.AsideUnreadable(unreadable);
        state.BeginUnreplicatedData();
    }

    private void ReportDamage(RecoveryReport report, string nextStep)
    {
        if (report.DroppedBytes > 0) nodeLog.TornTail(report.DroppedBytes, report.TornOffset, report.TornFile);
        if (report.DamagedBuckets > 0) nodeLog.DamagedState(report.DamagedBuckets, nextStep);
        foreach (var damage in report.Damage)
        {
            var affected = damage.Buckets is { } buckets ? $"buckets {string.Join(", ", buckets)}" : "all buckets";
            nodeLog.DamagedLog(damage.First, damage.Last, damage.Bytes, damage.Offset, damage.File, affected, nextStep);
        }

        metrics.Log.Damaged(report.DamagedBuckets, report.Damage.Count);
    }
}
