using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>How far an exchange with one peer has come on the side that opened it: its number, and the root that was sent.</summary>
internal sealed class RepairExchange(long number, ulong root)
{
    private const int WindowBytes = 512 << 10;
    private const int WindowMin = 2;

    private bool? _isOnOneRing;

    public long Number => number;

    public ulong Root => root;

    /// <summary>The ring when it was opened.</summary>
    public ulong Ring { get; init; }

    /// <summary>True once there is an answer, while all were by the same ring.</summary>
    public bool IsOnOneRing => _isOnOneRing == true;

    /// <summary>When it was opened and answered, by the slowest clock.</summary>
    public long HeardMs { get; set; }

    /// <summary>It is about some buckets, not about all.</summary>
    public bool IsMend { get; init; }

    /// <summary>The buckets that the other is asked about whatever it takes the ring for.</summary>
    public BucketSet? Asked { get; init; }

    /// <summary>The groups of buckets that differ; null where the digests of all buckets come at once.</summary>
    public SortedSet<int>? Groups { get; set; }

    /// <summary>The digests came.</summary>
    public bool Started { get; set; }

    public bool AskedAgain { get; set; }

    public long ProgressTicks { get; set; }

    /// <summary>What is still to be asked for. A list, which gives its last as quickly as its first.</summary>
    public SortedList<int, BucketRepair> Queue { get; } = [];

    public SortedDictionary<int, BucketRepair> Pending { get; } = [];

    /// <summary>How many of those await an answer.</summary>
    public int AskedCount => Pending.Values.Count(static repair => !repair.IsWaiting);

    /// <summary>Buckets that somebody waits for. Those that are in the queue go first.</summary>
    public SortedSet<int> Hastened { get; } = [];

    /// <summary>How many buckets are asked for at once.</summary>
    public int Window { get; private set; } = Repairer.Window;

    /// <summary>The size of the new workflows that have come for buckets without history here.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>When a bucket was last begun, or went on after waiting.</summary>
    public long AskedTicks { get; set; }

    /// <summary>A page came. Where pages are large, few are asked for: what else the two nodes say waits behind them.</summary>
    public void OnPage(int bytes, int copiedBytes)
    {
        CopiedBytes += copiedBytes;
        Window = Math.Clamp(WindowBytes / Math.Max(1, bytes), WindowMin, Repairer.Window);
    }

    /// <summary>Takes the next out of the queue: one that is hastened, or the first or the last.</summary>
    public BucketRepair Dequeue(bool isFirst)
    {
        while (Hastened.Count > 0)
        {
            var bucket = Hastened.Min;
            Hastened.Remove(bucket);
            if (Queue.Remove(bucket, out var hastened)) return hastened;
        }

        var at = isFirst ? 0 : Queue.Count - 1;
        var repair = Queue.GetValueAtIndex(at);
        Queue.RemoveAt(at);
        return repair;
    }

    /// <summary>True where the digest of a bucket is to come.</summary>
    public bool AsksFor(int bucket) => Groups?.Contains(BucketGroups.Of(bucket)) != false;

    /// <summary>An answer came, by that ring and at that time.</summary>
    public void Note(ulong ring, long wallMs) => (_isOnOneRing, HeardMs) = (_isOnOneRing != false && Ring == ring, Math.Min(HeardMs, wallMs));
}
