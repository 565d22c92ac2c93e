using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The news to piggyback, one per subject: a newer record replaces an older one and starts anew. Least often sent first, among those
/// the newest (SWIM section 4.1: "elements that have been gossiped fewer times"); dropped once sent often enough. Bounded by the table.
/// </summary>
internal sealed class Dissemination
{
    private const int Parts = 3;
    private const int ShareMin = 3;
    // About what a packet holds: with more than that the news is late already.
    private const int Much = 30;

    private readonly Dictionary<NodeId, News> _bySubject = [];
    // By how often it was sent; in each list the oldest first. Thousands of subjects are picked from and moved on with each packet.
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

    /// <summary>How many subjects there is news of.</summary>
    public int Count => _bySubject.Count;

    /// <summary>
    /// Of how many subjects one peer is told at once: of some a part, so that what happens at one moment does not go out at one moment, the newest first; of many all, as far
    /// as there is room.
    /// </summary>
    public int Share => Count > Much ? Count : Math.Min(Count, Math.Max(ShareMin, (Count + Parts - 1) / Parts));

    /// <summary>
    /// Takes <paramref name="record"/> up, in place of what there was about the same member; of a suspect with those who accuse it. With
    /// <paramref name="isShort"/> without what the member said of itself, where all know that already: not while older news of it is still to tell them.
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
    /// Adds to <paramref name="rumours"/> up to <see cref="Share"/> that fit into <paramref name="bytesLeft"/> and counts them as sent; what was sent
    /// <paramref name="budget"/> times is forgotten. News of the two members named is in the packet already: only counted.
    /// Returns how many subjects were counted.
    /// </summary>
    public int Take(List<byte[]> rumours, int bytesLeft, int budget, NodeId told, NodeId alsoTold)
    {
        Pick(rumours, bytesLeft, told, alsoTold);
        foreach (var news in _picked) CountSent(news, budget);
        return _picked.Count;
    }

    // No record is shorter than its five fields without metadata.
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

    // Where it is among those sent as often, or where it belongs. Mostly near the end: what is picked is the newest.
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
