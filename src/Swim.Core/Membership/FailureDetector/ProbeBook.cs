using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Holds the failure detector's running probes, indexed by the sequence numbers of their pings. It also remembers the unanswered pings of
/// recently finished probes, because measuring late acks is the only way to learn that a peer is slow. Both sets are bounded.
/// </summary>
internal sealed class ProbeBook(Prng prng)
{
    // This limit is far above what normal probes and requests need. It keeps a flood of requests from filling the memory.
    private const int ProbesMax = 4096;
    private const int EndedMax = 512;

    private readonly Dictionary<ulong, Probe> _probes = [];
    private readonly Dictionary<ulong, Probe> _ended = [];
    private readonly Queue<ulong> _endedOrder = [];
    private readonly Dictionary<NodeId, Probe> _watched = [];
    // Sequence numbers start at a random value, so they can't be guessed without seeing a packet.
    private ulong _seq = prng.NextUInt64() >> 1;

    /// <summary>True if no further probe may start.</summary>
    public bool IsFull => _probes.Count >= ProbesMax;

    /// <summary>Returns the running probe to which the ping with this sequence number belongs, or null.</summary>
    public Probe? Find(ulong seq) => _probes.GetValueOrDefault(seq);

    /// <summary>Returns the running check of a member, or null. If there are two, it returns the earlier one.</summary>
    public Probe? FindWatch(NodeId target) => _watched.GetValueOrDefault(target);

    /// <summary>Adds a probe, and assigns the sequence number of its first ping.</summary>
    public void Begin(Probe probe)
    {
        probe.Seq = ++_seq;
        _probes.Add(probe.Seq, probe);
        if (probe.Purpose == ProbePurpose.Watch) _watched.TryAdd(probe.Target, probe);
    }

    /// <summary>
    /// Assigns a separate sequence number to the repeated ping, so that an ack shows which ping it answers and how long that took.
    /// </summary>
    public void Repeat(Probe probe, Now now)
    {
        (probe.RepeatSeq, probe.RepeatedTicks) = (++_seq, now.Ticks);
        _probes.Add(probe.RepeatSeq, probe);
    }

    /// <summary>
    /// Removes a probe. If <paramref name="awaitsLate"/> is true, its pings other than <paramref name="answered"/> are remembered, so that
    /// their acks can still be measured.
    /// </summary>
    public void End(Probe probe, bool awaitsLate, ulong answered = 0)
    {
        foreach (var seq in new[] { probe.Seq, probe.RepeatSeq })
        {
            if (_probes.Remove(seq) && awaitsLate && seq != answered) Remember(seq, probe);
        }

        if (FindWatch(probe.Target) == probe) _watched.Remove(probe.Target);
    }

    /// <summary>Returns true for an unanswered ping of a recently finished probe.</summary>
    public bool IsEnded(ulong seq) => _ended.ContainsKey(seq);

    /// <summary>Removes and returns the finished probe to which this unanswered ping belongs, or null if it isn't remembered.</summary>
    public Probe? TakeEnded(ulong seq, NodeId target)
    {
        if (!_ended.TryGetValue(seq, out var probe) || probe.Target != target) return null;
        _ended.Remove(seq);
        return probe;
    }

    private void Remember(ulong seq, Probe probe)
    {
        _ended[seq] = probe;
        _endedOrder.Enqueue(seq);
        if (_endedOrder.Count > EndedMax) _ended.Remove(_endedOrder.Dequeue());
    }
}
