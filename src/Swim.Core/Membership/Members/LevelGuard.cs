using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Keeps out the nodes that are outdated, which means that they announce less than the cluster's language level.</summary>
/// <remarks>
/// An outdated node can't join. An outdated member counts as dead, whatever other members report. It stays on the ring, so that the data on
/// its disk isn't forgotten, until it returns upgraded or is removed. All of its messages are dropped, and not only its record, because
/// it would otherwise keep answering the probes for its previous record.
/// </remarks>
internal sealed class LevelGuard(int level)
{
    private const int RememberedMax = 1_024;

    // Most packets don't carry their sender's record, so the epoch of each outdated process is remembered.
    private readonly SortedDictionary<NodeId, ulong> _outdatedEpochByNode = [];

    /// <summary>The cluster's language level.</summary>
    public int Level { get; set; } = level;

    /// <summary>Returns true if the record says that an outdated member is up. The member table never contains such a record.</summary>
    public bool Rejects(MemberRecord record) => record.IsLive && record.Meta.Level < Level;

    /// <summary>Returns true if a message with these records must be dropped, because its sender is outdated.</summary>
    public bool RejectsSender(NodeId sender, MemberRecord? known, List<RecordView> records, Outbox outbox)
    {
        foreach (var view in records)
        {
            if (view.Id != sender || view.Meta.IsEmpty) continue;
            var meta = known?.Meta;
            var isKnown = known is not null && known.MetaBytes.SequenceEqual(view.Meta.Span);
            if (!isKnown && !RecordCodec.TryDecodeMeta(view.Meta, out meta)) continue;
            var isOutdated = meta!.Level < Level;
            if (!isOutdated) _outdatedEpochByNode.Remove(sender);
            else if (view.Standing.Epoch >= (known?.Epoch ?? 0)) Report(sender, view.Standing.Epoch, meta, outbox);
            return isOutdated;
        }

        return known?.Meta.Level < Level || (_outdatedEpochByNode.TryGetValue(sender, out var epoch) && epoch > (known?.Epoch ?? 0));
    }

    /// <summary>Notifies the operator that an outdated node is running, once for each of its starts.</summary>
    public void Report(NodeId node, ulong epoch, MemberMeta meta, Outbox outbox)
    {
        if (_outdatedEpochByNode.GetValueOrDefault(node) >= epoch) return;
        // A node that is forgotten here is recognized again at its next push-pull.
        if (_outdatedEpochByNode.Count >= RememberedMax) _outdatedEpochByNode.Clear();
        _outdatedEpochByNode[node] = epoch;
        outbox.Notify(new MemberOutdated(node, meta.Name, meta.Level, Level));
    }
}

/// <summary>Reports that a node is rejected, because it runs a release below the cluster's language level.</summary>
internal sealed record MemberOutdated(NodeId Id, string Name, int Level, int ClusterLevel) : Notice;
