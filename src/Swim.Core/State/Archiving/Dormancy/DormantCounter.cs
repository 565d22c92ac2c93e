using Swim.Core.Api;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;

namespace Swim.Core.State;

/// <summary>
/// Counts the dormant runs that this node plans, for the limits of namespaces and for the metrics. It reads the tickets of the files that
/// have changed. Between two readings, it follows each run that becomes dormant or wakes, so that a limit never misses a run.
/// </summary>
internal sealed class DormantCounter(
    TurnContext turn, CellStore store, ReadyTaskPipeline waiting, JournalAgreement agreement, HistoryJobRunner jobs)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    // The pause between two readings grows with their length, so that they take a small share of one core.
    private static readonly TimeSpan PausePerEntry = TimeSpan.FromMicroseconds(10);

    // What the namespaces' usage includes now, and which buckets that covers.
    private Usage _reported = new(new BucketSet());

    // The changes since the reading in progress began, or null if there is none.
    private Usage? _sinceReading;
    private Dictionary<HistoryFile, DormantFileCounts> _countsByFile = [];
    private BucketSet _withoutQuorum = new();
    private (object? Placement, long Ticks) _nextReading;

    /// <summary>The number of runs that have woken on this node since it started, in any bucket.</summary>
    public long WokenCount { get; private set; }

    /// <summary>Counts a run that has become dormant if <paramref name="sign"/> is 1, or has woken if it is -1.</summary>
    public void OnChanged(int bucket, DormantOutline run, int sign)
    {
        if (sign < 0) WokenCount++;
        if (_sinceReading?.Buckets.Contains(bucket) == true) _sinceReading.Add(run.Namespace, sign, sign * run.Backlog);
        if (_reported.Buckets.Contains(bucket)) Report(run.Namespace, sign, sign * run.Backlog);
    }

    public void OnTick()
    {
        var isSamePlacement = ReferenceEquals(_nextReading.Placement, turn.Placement);
        if (_sinceReading is not null || (isSamePlacement && (turn.Now.Ticks < _nextReading.Ticks || IsEmpty))) return;
        var (buckets, withoutQuorum) = (BucketSet.Where(turn.Placement.Plans), agreement.BucketsWithoutQuorum());
        var isSame = buckets.Bytes.SequenceEqual(_reported.Buckets.Bytes) && withoutQuorum.Bytes.SequenceEqual(_withoutQuorum.Bytes);
        var files = store.History.DormantFiles.Select(static file => file.Snapshot()).ToLookup(file => isSame && IsCounted(file));
        List<DormantFileCounts> unchanged = [.. files[true].Select(file => _countsByFile[file.File])];
        var entries = files[false].Sum(static file => (long)file.File.Table!.EntryCount);
        _nextReading = (turn.Placement, turn.Now.After(PauseMin + (entries * PausePerEntry)));
        _sinceReading = new Usage(buckets);
        if (entries == 0) OnRead([]);
        else jobs.Start(new CountDormantJob([.. files[false]], buckets, withoutQuorum, turn.Now.WallMs), OnRead);

        void OnRead(List<DormantFileCounts>? counts)
        {
            var usage = _sinceReading!;
            _sinceReading = null;
            if (counts is null) return;
            foreach (var damaged in counts.Where(static file => file.IsDamaged)) jobs.OnDamaged(damaged.Snapshot.File);
            (_countsByFile, _withoutQuorum) = (unchanged.Concat(counts).ToDictionary(static file => file.Snapshot.File), withoutQuorum);
            Replace(usage);
        }
    }

    /// <summary>Adds the runs that need attention, as of the latest reading.</summary>
    public void AddTo(AttentionCounts counts)
    {
        if (_countsByFile.Count == 0) return;
        var finder = new DormantConcernFinder(turn, waiting.Offers, agreement);
        foreach (var (kind, count, wakeMs, hasQuorum) in Groups)
        {
            var concerns = finder.Of(
                kind, wakeMs, hasQuorum, out var stuck,
                tasks => counts.AddWaiting(tasks with { Count = tasks.Count * count }, finder.NowMs));
            counts.Add(concerns, stuck, count);
        }
    }

    private bool IsEmpty => !store.History.HasDormantFiles && _countsByFile.Count == 0 && _reported.ByNamespace.Count == 0;

    private IEnumerable<DormantGroup> Groups => _countsByFile.Values.SelectMany(static file => file.Groups);

    private bool IsCounted(FileSnapshot file) => _countsByFile.GetValueOrDefault(file.File) is { } counts
        && counts.Snapshot.LiveEntries == file.LiveEntries && turn.Now.WallMs < counts.UntilMs;

    // A delayed job counts as a queued task once it is due.
    private void Replace(Usage usage)
    {
        foreach (var (kind, count, wakeMs, _) in Groups)
            usage.Add(kind.Namespace, count, count * Math.Max(kind.Backlog, kind.Need is not null && wakeMs <= turn.Now.WallMs ? 1 : 0));
        foreach (var name in usage.ByNamespace.Keys.Union(_reported.ByNamespace.Keys).ToList())
        {
            var (before, after) = (_reported.ByNamespace.GetValueOrDefault(name), usage.ByNamespace.GetValueOrDefault(name));
            Report(name, after.Runs - before.Runs, after.Tasks - before.Tasks);
        }

        _reported = usage;
    }

    private void Report(string name, int runs, int tasks)
    {
        _reported.Add(name, runs, tasks);
        waiting.Backlog.NamespaceUsage.Add(name, runs, tasks);
    }

    private sealed class Usage(BucketSet buckets)
    {
        public BucketSet Buckets => buckets;

        public Dictionary<string, (int Runs, int Tasks)> ByNamespace { get; } = [];

        public void Add(string name, int runs, int tasks)
        {
            var known = ByNamespace.GetValueOrDefault(name);
            ByNamespace[name] = (known.Runs + runs, known.Tasks + tasks);
            if (ByNamespace[name] == default) ByNamespace.Remove(name);
        }
    }
}
