using System.Threading.Channels;
using Swim.Core.Membership;

namespace Swim.Node.Hosting;

/// <summary>
/// One subscription to a <see cref="MemberFeed"/>, for a single reader. The reader first gets the whole member list, and then events. If
/// more than <see cref="QueueMax"/> events are queued, later events are dropped, and the reader gets the whole list again after the
/// queued events.
/// </summary>
internal sealed class MemberSubscription(MemberFeed feed) : IDisposable
{
    /// <summary>The maximum number of queued events.</summary>
    public const int QueueMax = 1_024;

    private readonly Channel<bool> _wakeUp =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    // The feed's lock guards the queue and `_fullList`. The latter records whether the whole list must be sent next, whether it has ever
    // been sent, and how many events have been dropped since.
    private readonly Queue<MemberUpdate> _queue = new();
    private (bool IsDue, bool WasSent, long Dropped) _fullList = (true, false, 0);

    /// <summary>Waits for the next update.</summary>
    public async Task<MemberUpdate> NextAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (feed.TryTake(this, out var update)) return update!;
            await _wakeUp.Reader.ReadAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => feed.Unsubscribe(this);

    /// <summary>Queues events, and returns how many were dropped. The caller must hold the feed's lock.</summary>
    internal long Offer(IReadOnlyList<MemberEventUpdate> events)
    {
        var dropped = 0L;
        foreach (var memberEvent in events)
        {
            if (!_fullList.IsDue && _queue.Count < QueueMax) _queue.Enqueue(memberEvent);
            else if (_fullList.WasSent) dropped++;
        }

        if (dropped > 0) _fullList = (true, true, _fullList.Dropped + dropped);
        _wakeUp.Writer.TryWrite(true);
        return dropped;
    }

    /// <summary>Takes the next update, if there is one. The caller must hold the feed's lock.</summary>
    internal bool TryTake(MembersSnapshot members, out MemberUpdate? update)
    {
        if (_queue.TryDequeue(out update)) return true;
        if (!_fullList.IsDue) return false;
        update = new MemberListUpdate(members, _fullList.Dropped);
        _fullList = (false, true, 0);
        return true;
    }
}
