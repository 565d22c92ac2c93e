using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// The partial results of one count that is requested repeatedly, such as a dashboard's overview. There is one for each segment of the runs
/// in memory, and one for each history file. A count adds them up, and examines only what has changed since the previous one.
/// </summary>
internal sealed class CountCache(CountCache.Subject subject)
{
    // In list order. No two overlap.
    private readonly List<Segment> _segments = [];
    private bool _isClosed;

    public Subject Counted => subject;

    /// <summary>The time at which the cache is dropped, unless it is used again.</summary>
    public long UntilTicks { get; set; }

    /// <summary>The tally of each history file.</summary>
    public Dictionary<HistoryFile, FileTally> Files { get; set; } = [];

    /// <summary>Returns the valid segment that starts at a position. Any other segment that contains the position is dropped.</summary>
    public Segment? StartingAt(ListPlace position, long nowMs)
    {
        if (IndexOf(position) is not (>= 0 and var index)) return null;
        if (_segments[index].First == position && nowMs < _segments[index].UntilMs) return _segments[index];
        _segments.RemoveAt(index);
        return null;
    }

    /// <summary>Adds a segment, all of whose positions have been passed to <see cref="StartingAt"/> in this turn.</summary>
    public void Add(Segment segment)
    {
        if (!_isClosed) _segments.Insert(~IndexOf(segment.First), segment);
    }

    /// <summary>Drops the segment in which a run has changed, appeared or disappeared.</summary>
    public void Invalidate(ListPlace position)
    {
        if (IndexOf(position) is >= 0 and var index) _segments.RemoveAt(index);
    }

    /// <summary>Empties a cache that no longer learns of changes. A scan in progress may still use it.</summary>
    public void Close()
    {
        _isClosed = true;
        _segments.Clear();
    }

    // As in a binary search, the result is the bitwise complement of the insertion point if no segment contains the position.
    private int IndexOf(ListPlace position)
    {
        var (low, high) = (0, _segments.Count);
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (position < _segments[middle].First) high = middle;
            else if (position > _segments[middle].Last) low = middle + 1;
            else return middle;
        }

        return ~low;
    }

    /// <summary>Everything besides the runs that a count depends on. The marks decide how error messages are masked.</summary>
    internal readonly record struct Subject(
        string Namespace, LabelQuery? Labels, string Buckets, ulong MarksFingerprint, bool HasAnyMemberLeft);

    /// <summary>Consecutive runs in list order.</summary>
    internal sealed class Segment(ListPlace first, OverviewTally tally)
    {
        public ListPlace First => first;

        public ListPlace Last { get; set; }

        public int RunCount { get; set; }

        /// <summary>The counts of all the runs except <see cref="Volatile"/>.</summary>
        public OverviewTally Tally => tally;

        /// <summary>The time at which a run in the tally becomes due, in Unix milliseconds.</summary>
        public long UntilMs { get; set; } = long.MaxValue;

        /// <summary>The runs whose counts can change although their cells don't, so that every scan must examine them.</summary>
        public List<DerivedRun> Volatile { get; } = [];
    }
}

/// <summary>The counts of one history file.</summary>
internal sealed record FileTally(FileSnapshot Snapshot, OverviewTally Tally)
{
    /// <summary>The cluster on which the counts of dormant runs depend, or null for a file of finished workflows.</summary>
    public DormantConcernFinder? Cluster { get; init; }

    /// <summary>The time at which a dormant run starts to count differently, in Unix milliseconds.</summary>
    public long UntilMs { get; init; } = long.MaxValue;

    /// <summary>Returns true if the counts still apply. A file gets another array of live entries whenever one of them changes.</summary>
    public bool IsValidFor(FileSnapshot file, DormantConcernFinder? current) => Snapshot.LiveEntries == file.LiveEntries
        && (Cluster is null || (current!.NowMs < UntilMs && Cluster.SeesSameClusterAs(current)));
}
