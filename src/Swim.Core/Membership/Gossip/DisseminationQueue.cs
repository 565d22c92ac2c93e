using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Holds the membership updates that this node still has to gossip, and selects those that are piggybacked on each packet. There is at most
/// one update for each member, and a newer record replaces the older one. The least often sent updates go first, and among those the newest
/// (SWIM section 4.1: "elements that have been gossiped fewer times"). An update is dropped once it has been sent often enough.
/// </summary>
internal sealed class DisseminationQueue
{
    private const int PacketFraction = 3;
    private const int UpdatesPerPacketMin = 3;
    // This is about as many updates as fit in a packet. With more than that, updates are already late.
    private const int BacklogThreshold = 30;

    private readonly Dictionary<NodeId, Update> _bySubject = [];
    // The updates are grouped by how often they were sent, oldest first in each list. That keeps selection cheap even with thousands of
    // updates.
    private readonly List<List<Update>> _bySendCount = [[]];
    private readonly List<Update> _picked = [];
    private long _lastNumber;

    private sealed class Update(NodeId subject, byte[] bytes, long number)
    {
        public NodeId Subject { get; } = subject;

        /// <summary>True if <c>Bytes</c> leaves out the member's metadata.</summary>
        public required bool IsShort { get; init; }

        public byte[] Bytes { get; } = bytes;

        /// <summary>A sequence number, which is higher for newer updates.</summary>
        public long Number { get; } = number;

        public int SendCount { get; set; }
    }

    /// <summary>The number of members for which an update is pending.</summary>
    public int Count => _bySubject.Count;

    /// <summary>
    /// The number of updates to send to one peer at once. Normally it is a third of them, which spreads simultaneous updates over several
    /// packets. With a backlog, it is all updates that fit.
    /// </summary>
    public int UpdatesPerPacket =>
        Count > BacklogThreshold ? Count : Math.Min(Count, Math.Max(UpdatesPerPacketMin, (Count + PacketFraction - 1) / PacketFraction));

    /// <summary>
    /// Queues <paramref name="record"/>, replacing any pending update about the same member. For a suspect, the reporters are the nodes
    /// that suspect it. <paramref name="isShort"/> leaves out the metadata because the peers already have it, unless the replaced update
    /// still had to deliver it.
    /// </summary>
    public void Enqueue(MemberRecord record, ReadOnlySpan<NodeId> reporters = default, bool isShort = false)
    {
        if (_bySubject.TryGetValue(record.Id, out var older)) RemoveFromList(older);
        isShort &= older is null or { IsShort: true };
        var bytes = isShort ? RecordCodec.EncodeShort(record, reporters) : RecordCodec.Encode(record, reporters);
        var update = new Update(record.Id, bytes, ++_lastNumber) { IsShort = isShort };
        _bySubject[record.Id] = update;
        _bySendCount[0].Add(update);
    }

    /// <summary>
    /// Adds up to <see cref="UpdatesPerPacket"/> updates that fit in <paramref name="bytesLeft"/> to <paramref name="records"/>, and counts
    /// them as sent. An update is dropped after <paramref name="retransmitLimit"/> sends. The records of the two specified members are
    /// already in the packet, so their updates are only counted. Returns the number of updates that were counted.
    /// </summary>
    public int Take(List<byte[]> records, int bytesLeft, int retransmitLimit, NodeId includedId, NodeId otherIncludedId)
    {
        Pick(records, bytesLeft, includedId, otherIncludedId);
        foreach (var update in _picked) CountSent(update, retransmitLimit);
        return _picked.Count;
    }

    // This is the size of a record's five fields without metadata.
    private const int SmallestRecordBytes = 7;

    private void Pick(List<byte[]> records, int bytesLeft, NodeId includedId, NodeId otherIncludedId)
    {
        _picked.Clear();
        var limit = UpdatesPerPacket;
        foreach (var sameSendCount in _bySendCount)
        {
            for (var i = sameSendCount.Count - 1; i >= 0; i--)
            {
                if (bytesLeft < SmallestRecordBytes || _picked.Count == limit) return;
                var update = sameSendCount[i];
                var isIncluded = update.Subject == includedId || update.Subject == otherIncludedId;
                if (!isIncluded && update.Bytes.Length > bytesLeft) continue;
                _picked.Add(update);
                if (isIncluded) continue;
                bytesLeft -= update.Bytes.Length;
                records.Add(update.Bytes);
            }
        }
    }

    private void CountSent(Update update, int retransmitLimit)
    {
        RemoveFromList(update);
        if (++update.SendCount >= retransmitLimit)
        {
            _bySubject.Remove(update.Subject);
            return;
        }

        if (update.SendCount == _bySendCount.Count) _bySendCount.Add([]);
        _bySendCount[update.SendCount].Insert(IndexOf(update), update);
    }

    private void RemoveFromList(Update update) => _bySendCount[update.SendCount].RemoveAt(IndexOf(update));

    // Returns the update's index among the updates with the same send count, or the index at which to insert it.
    private int IndexOf(Update update)
    {
        var sameSendCount = _bySendCount[update.SendCount];
        var (low, high) = (0, sameSendCount.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (sameSendCount[middle].Number < update.Number) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
