using System.Threading.Channels;
using Swim.Core.Membership;

namespace Swim.Node.Hosting;

/// <summary>
/// One subscription to a <see cref="MemberFeed"/>, for a single reader. The reader first gets the whole member list, and then events. If
/// more than <see cref="WaitingMax"/> events are queued, later events are dropped, and the reader gets the whole list again after the
/// queued events.
/// </summary>
internal sealed class MemberFollower(MemberFeed feed) : IDisposable
{
    /// <summary>The maximum number of queued events.</summary>
    public const int WaitingMax = 1_024;

    private readonly Channel<bool> _called = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    // The feed's lock guards the queue and `_fullList`. The latter records whether the whole list must be sent next, whether it has ever
    // been sent, and how many events have been dropped since.
    private readonly Queue<MemberNews> _waiting = new();
    private (bool IsDue, bool HasBegun, long Dropped) _all = (true, false, 0);

    /// <summary>Waits for the next update.</summary>
    public async Task<MemberNews> NextAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (feed.TryTake(this, out var news)) return news!;
            await _called.Reader.ReadAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => feed.Leave(this);

    /// <summary>Queues events, and returns how many were dropped. The caller must hold the feed's lock.</summary>
    internal long Offer(IReadOnlyList<MemberHappening> news)
    {
        var dropped = 0L;
        foreach (var one in news)
        {
            if (!_all.IsDue && _waiting.Count < WaitingMax) _waiting.Enqueue(one);
            else if (_all.HasBegun) dropped++;
        }

        if (dropped > 0) _all = (true, true, _all.Dropped + dropped);
        _called.Writer.TryWrite(true);
        return dropped;
    }

    /// <summary>Takes the next update, if there is one. The caller must hold the feed's lock.</summary>
    internal bool TryTake(MembersSnapshot members, out MemberNews? news)
    {
        if (_waiting.TryDequeue(out news)) return true;
        if (!_all.IsDue) return false;
        news = new AllMembers(members, _all.Dropped);
        _all = (false, true, 0);
        return true;
    }
}
