using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Holds the failure detector's running probes, indexed by the sequence numbers of their pings. It also remembers the unanswered pings of
/// recently finished probes, because measuring late acks is the only way to learn that a peer is slow. Both sets are bounded.
/// </summary>
internal sealed class ProbeTable(Prng prng)
{
    // This limit is far above what normal probes and requests need. It keeps a flood of requests from filling the memory.
    private const int ProbesMax = 4096;
    private const int FinishedMax = 512;

    private readonly Dictionary<ulong, Probe> _probes = [];
    private readonly Dictionary<ulong, Probe> _finished = [];
    private readonly Queue<ulong> _finishedOrder = [];
    private readonly Dictionary<NodeId, Probe> _checksByTarget = [];
    // Sequence numbers start at a random value, so they can't be guessed without seeing a packet.
    private ulong _lastSeq = prng.NextUInt64() >> 1;

    /// <summary>True if no further probe may start.</summary>
    public bool IsFull => _probes.Count >= ProbesMax;

    /// <summary>Returns the running probe to which the ping with this sequence number belongs, or null.</summary>
    public Probe? Find(ulong seq) => _probes.GetValueOrDefault(seq);

    /// <summary>Returns the running check of a member, or null. If there are two, it returns the earlier one.</summary>
    public Probe? FindCheck(NodeId target) => _checksByTarget.GetValueOrDefault(target);

    /// <summary>Adds a probe, and assigns the sequence number of its first ping.</summary>
    public void Add(Probe probe)
    {
        probe.Seq = ++_lastSeq;
        _probes.Add(probe.Seq, probe);
        if (probe.Purpose == ProbePurpose.Check) _checksByTarget.TryAdd(probe.Target, probe);
    }

    /// <summary>
    /// Assigns a separate sequence number to the repeated ping, so that an ack shows which ping it answers and how long that took.
    /// </summary>
    public void Repeat(Probe probe, Now now)
    {
        (probe.RepeatSeq, probe.RepeatedTicks) = (++_lastSeq, now.Ticks);
        _probes.Add(probe.RepeatSeq, probe);
    }

    /// <summary>
    /// Removes a probe. If <paramref name="measuresLateAcks"/> is true, its pings other than <paramref name="answeredSeq"/> are remembered,
    /// so that their acks can still be measured.
    /// </summary>
    public void Finish(Probe probe, bool measuresLateAcks, ulong answeredSeq = 0)
    {
        foreach (var seq in new[] { probe.Seq, probe.RepeatSeq })
        {
            if (_probes.Remove(seq) && measuresLateAcks && seq != answeredSeq) Remember(seq, probe);
        }

        if (FindCheck(probe.Target) == probe) _checksByTarget.Remove(probe.Target);
    }

    /// <summary>Returns true for an unanswered ping of a recently finished probe.</summary>
    public bool IsAwaitingLateAck(ulong seq) => _finished.ContainsKey(seq);

    /// <summary>Removes and returns the finished probe to which this unanswered ping belongs, or null if it isn't remembered.</summary>
    public Probe? TakeFinished(ulong seq, NodeId target)
    {
        if (!_finished.TryGetValue(seq, out var probe) || probe.Target != target) return null;
        _finished.Remove(seq);
        return probe;
    }

    private void Remember(ulong seq, Probe probe)
    {
        _finished[seq] = probe;
        _finishedOrder.Enqueue(seq);
        if (_finishedOrder.Count > FinishedMax) _finished.Remove(_finishedOrder.Dequeue());
    }
}
