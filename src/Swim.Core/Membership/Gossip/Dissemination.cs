using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Holds the membership updates that this node still has to gossip, and selects those that are piggybacked on each packet. There is at most
/// one update for each member, and a newer record replaces the older one. The least often sent updates go first, and among those the newest
/// (SWIM section 4.1: "elements that have been gossiped fewer times"). An update is dropped once it has been sent often enough.
/// </summary>
internal sealed class Dissemination
{
    private const int Parts = 3;
    private const int ShareMin = 3;
    // This is about as many updates as fit in a packet. With more than that, updates are already late.
    private const int Much = 30;

    private readonly Dictionary<NodeId, News> _bySubject = [];
    // The updates are grouped by how often they were sent, oldest first in each list. That keeps selection cheap even with thousands of
    // updates.
    private readonly List<List<News>> _bySent = [[]];
    private readonly List<News> _picked = [];
    private long _offered;

    private sealed class News(NodeId subject, byte[] bytes, long number)
    {
        public NodeId Subject { get; } = subject;

        public required bool IsShort { get; init; }

        public byte[] Bytes { get; } = bytes;

        public long Number { get; } = number;

        public int Sent { get; set; }
    }

    /// <summary>The number of members for which an update is pending.</summary>
    public int Count => _bySubject.Count;

    /// <summary>
    /// The number of updates to send to one peer at once. Normally it is a third of them, which spreads simultaneous updates over several
    /// packets. With a backlog, it is all updates that fit.
    /// </summary>
    public int Share => Count > Much ? Count : Math.Min(Count, Math.Max(ShareMin, (Count + Parts - 1) / Parts));

    /// <summary>
    /// Queues <paramref name="record"/>, replacing any pending update about the same member. For a suspect, the reporters are the nodes
    /// that suspect it. <paramref name="isShort"/> leaves out the metadata because the peers already have it, unless the replaced update
    /// still had to deliver it.
    /// </summary>
    public void Offer(MemberRecord record, ReadOnlySpan<NodeId> reporters = default, bool isShort = false)
    {
        if (_bySubject.TryGetValue(record.Id, out var older)) TakeOut(older);
        isShort &= older is null or { IsShort: true };
        var bytes = isShort ? RecordCodec.EncodeShort(record, reporters) : RecordCodec.Encode(record, reporters);
        var news = new News(record.Id, bytes, ++_offered) { IsShort = isShort };
        _bySubject[record.Id] = news;
        _bySent[0].Add(news);
    }

    /// <summary>
    /// Adds up to <see cref="Share"/> updates that fit in <paramref name="bytesLeft"/> to <paramref name="rumours"/>, and counts them as
    /// sent. An update is dropped after <paramref name="budget"/> sends. The records of the two specified members are already in the
    /// packet, so their updates are only counted. Returns the number of updates that were counted.
    /// </summary>
    public int Take(List<byte[]> rumours, int bytesLeft, int budget, NodeId told, NodeId alsoTold)
    {
        Pick(rumours, bytesLeft, told, alsoTold);
        foreach (var news in _picked) CountSent(news, budget);
        return _picked.Count;
    }

    // This is the size of a record's five fields without metadata.
    private const int SmallestRecord = 7;

    private void Pick(List<byte[]> rumours, int bytesLeft, NodeId told, NodeId alsoTold)
    {
        _picked.Clear();
        var most = Share;
        foreach (var sentAlike in _bySent)
        {
            for (var i = sentAlike.Count - 1; i >= 0; i--)
            {
                if (bytesLeft < SmallestRecord || _picked.Count == most) return;
                var news = sentAlike[i];
                var isTold = news.Subject == told || news.Subject == alsoTold;
                if (!isTold && news.Bytes.Length > bytesLeft) continue;
                _picked.Add(news);
                if (isTold) continue;
                bytesLeft -= news.Bytes.Length;
                rumours.Add(news.Bytes);
            }
        }
    }

    private void CountSent(News news, int budget)
    {
        TakeOut(news);
        if (++news.Sent >= budget)
        {
            _bySubject.Remove(news.Subject);
            return;
        }

        if (news.Sent == _bySent.Count) _bySent.Add([]);
        _bySent[news.Sent].Insert(PlaceOf(news), news);
    }

    private void TakeOut(News news) => _bySent[news.Sent].RemoveAt(PlaceOf(news));

    // Returns the update's index among the updates with the same send count, or the index at which to insert it.
    private int PlaceOf(News news)
    {
        var sentAlike = _bySent[news.Sent];
        var (low, high) = (0, sentAlike.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (sentAlike[middle].Number < news.Number) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
