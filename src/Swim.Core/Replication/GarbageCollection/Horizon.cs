using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Computes the horizon for <c>GarbageCollector</c>: the time up to which this node has received everything that any member stored. Every
/// workflow submitted before the horizon is known here, even if some member was cut off.
/// </summary>
/// <remarks>
/// For each other member that hasn't left, whether up or down, the class records the time of the last complete repair (anti-entropy
/// exchange). The horizon is the earliest of those times minus <c>HintTtl</c>, which is the time that a node has to return writes that it
/// stored for an unavailable owner. It is at most the current time minus the grace period for which deletions are remembered. It is kept
/// only in memory, so after a start or a ring change every member must be repaired with again.
/// </remarks>
internal sealed class Horizon(TurnContext turn)
{
    private readonly SortedDictionary<NodeId, long> _repairedAsOfMsByPeer = [];
    private ulong _ring;

    /// <summary>Discards the recorded repairs if the ring has changed, because the nodes now share different buckets.</summary>
    public void OnPlacement()
    {
        if (_ring == turn.Placement.Map.Fingerprint) return;
        _ring = turn.Placement.Map.Fingerprint;
        _repairedAsOfMsByPeer.Clear();
    }

    /// <summary>Discards the recorded repairs, because this node has lost data that they delivered.</summary>
    public void Reset() => _repairedAsOfMsByPeer.Clear();

    /// <summary>
    /// Records that this node has merged everything that the peer stored at <paramref name="asOfMs"/>, while both nodes used this ring.
    /// </summary>
    public void OnRepairCompleted(NodeId peer, ulong ring, long asOfMs)
    {
        if (ring == _ring) _repairedAsOfMsByPeer[peer] = Math.Max(_repairedAsOfMsByPeer.GetValueOrDefault(peer), asOfMs);
    }

    /// <summary>Returns true if this node has merged everything that the peer stored at that time.</summary>
    public bool HasRepairedAfter(NodeId peer, long unixMs) => _repairedAsOfMsByPeer.GetValueOrDefault(peer) > unixMs;

    /// <summary>
    /// The time of the oldest of the members' latest repairs, in milliseconds since 1970, by the slowest clock. Ages are measured against
    /// it, so one fast clock can't make workflows expire early. It is zero while some member hasn't been repaired with.
    /// </summary>
    public long SlowestMs => EarliestRepairMs(0);

    /// <summary>The horizon, or zero while some member hasn't been repaired with.</summary>
    public HlcTimestamp Value
    {
        get
        {
            var options = turn.Settings.Forgetting;
            var asOfMs = EarliestRepairMs((long)options.HintTtl.TotalMilliseconds);
            var ms = Math.Min(turn.Now.WallMs - (long)options.Grace.TotalMilliseconds, asOfMs);
            return ms <= 0 ? HlcTimestamp.Zero : HlcTimestamp.From(ms, 0);
        }
    }

    private long EarliestRepairMs(long hintTtlMs)
    {
        var lowest = turn.Now.WallMs;
        foreach (var member in turn.Placement.OtherHolders)
        {
            lowest = Math.Min(lowest, _repairedAsOfMsByPeer.GetValueOrDefault(member) - hintTtlMs);
        }

        return lowest;
    }
}
