using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// The state of one repair (anti-entropy) exchange with a peer, on the node that opened it. <c>Repairer</c> first compares digests to find
/// the buckets that differ. Those buckets wait in <c>Queue</c>, and move to <c>Pending</c> while their cells are fetched. The exchange is
/// complete when both are empty.
/// </summary>
internal sealed class RepairExchange(long number, ulong root)
{
    private const int WindowBytes = 512 << 10;
    private const int WindowMin = 2;

    private bool? _isOnSameRing;

    // The oldest request that awaits a response, and the time when `CheckStalled` first found it to be the oldest.
    private (long? Number, long SinceTicks) _oldestRequest;

    /// <summary>The number that identifies the exchange. The peer's digests echo it.</summary>
    public long Number => number;

    /// <summary>The hash over all shared buckets that was sent when the exchange was opened.</summary>
    public ulong Root => root;

    /// <summary>The fingerprint of the ring when the exchange was opened.</summary>
    public ulong Ring { get; init; }

    /// <summary>True if there has been a response, and every response was based on <c>Ring</c>.</summary>
    public bool IsOnSameRing => _isOnSameRing == true;

    /// <summary>
    /// The earliest wall-clock time at which the exchange was opened or answered, by either node's clock. A complete exchange delivers
    /// everything that the peer stored at this time.
    /// </summary>
    public long AsOfMs { get; set; }

    /// <summary>True if the exchange covers only selected buckets, and skips the comparison of digests.</summary>
    public bool IsPartial { get; init; }

    /// <summary>
    /// The buckets that this node has just gained, or null. The peer must report them even if its own ring doesn't assign them to this
    /// node.
    /// </summary>
    public BucketSet? RequestedBuckets { get; init; }

    /// <summary>The groups of buckets that differ, or null if the digests of all buckets arrive at once.</summary>
    public SortedSet<int>? Groups { get; set; }

    /// <summary>True once the digests have arrived. A partial exchange starts in this state.</summary>
    public bool HasDigests { get; set; }

    /// <summary>True once the opening message was resent without waiting for a stall, which happens at most once.</summary>
    public bool WasOpenResent { get; set; }

    /// <summary>The time of the last sign of progress, from which a stall is measured.</summary>
    public long ProgressTicks { get; set; }

    /// <summary>The buckets that haven't been requested yet. A sorted list gives quick access to both ends.</summary>
    public SortedList<int, BucketRepair> Queue { get; } = [];

    /// <summary>The buckets that are being fetched.</summary>
    public SortedDictionary<int, BucketRepair> Pending { get; } = [];

    /// <summary>The number of pending buckets that await a response.</summary>
    public int OutstandingCount => Pending.Values.Count(static repair => !repair.IsWaiting);

    /// <summary>The buckets that a write is waiting for. They are taken from the queue first.</summary>
    public SortedSet<int> Expedited { get; } = [];

    /// <summary>The maximum number of buckets that are fetched at once.</summary>
    public int Window { get; private set; } = Repairer.Window;

    /// <summary>The total size of the new workflows received for buckets that had nothing archived here.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>The time when a bucket was last started or resumed.</summary>
    public long LastStartTicks { get; set; }

    /// <summary>
    /// Adapts the window to the size of a received page. Large pages shrink the window, because other messages between the two nodes queue
    /// up behind them.
    /// </summary>
    public void OnPage(int bytes, int copiedBytes)
    {
        CopiedBytes += copiedBytes;
        Window = Math.Clamp(WindowBytes / Math.Max(1, bytes), WindowMin, Repairer.Window);
    }

    /// <summary>
    /// Returns true if the exchange has made no progress for <paramref name="timeout"/>, or if one of its requests seems to be lost. New
    /// buckets can join an exchange indefinitely, so their responses would otherwise hide that loss. Call it on every tick.
    /// </summary>
    public bool CheckStalled(Now now, TimeSpan timeout)
    {
        var oldest = Pending.Values.Min(static repair => repair.IsWaiting ? (long?)null : repair.Request);
        if (oldest is null || oldest != _oldestRequest.Number) _oldestRequest = (oldest, now.Ticks);

        // A response that is read from history files can be overtaken by many others, so a single request gets the longest timeout.
        return now.Since(ProgressTicks) >= timeout || now.Since(_oldestRequest.SinceTicks) >= StallTimeouts.Longest;
    }

    /// <summary>Removes the next bucket from the queue: an expedited bucket if there is one, or else the first or the last.</summary>
    public BucketRepair Dequeue(bool fromStart)
    {
        while (Expedited.Count > 0)
        {
            var bucket = Expedited.Min;
            Expedited.Remove(bucket);
            if (Queue.Remove(bucket, out var expedited)) return expedited;
        }

        var index = fromStart ? 0 : Queue.Count - 1;
        var repair = Queue.GetValueAtIndex(index);
        Queue.RemoveAt(index);
        return repair;
    }

    /// <summary>True if buckets that differ were left out, so that the exchange can't count as complete.</summary>
    public bool HasSkippedBuckets { get; private set; }

    /// <summary>Gives up all queued and pending buckets, except the system bucket.</summary>
    public void SkipWorkflowBuckets()
    {
        foreach (var bucket in Queue.Keys.Reverse().Concat(Pending.Keys).Where(static bucket => bucket != Buckets.System).ToList())
        {
            Queue.Remove(bucket);
            Pending.Remove(bucket);
            HasSkippedBuckets = true;
        }
    }

    /// <summary>Returns true if the peer's digests will cover this bucket.</summary>
    public bool Includes(int bucket) => Groups?.Contains(BucketGroups.Of(bucket)) != false;

    /// <summary>Records the ring and the wall-clock time that a response reported.</summary>
    public void RecordResponse(ulong ring, long wallMs) =>
        (_isOnSameRing, AsOfMs) = (_isOnSameRing != false && Ring == ring, Math.Min(AsOfMs, wallMs));
}
