using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Counts the archived workflows that have a failed compensation (undo) and that this node plans, for the node's metrics. A file is counted
/// again when its live entries or the placement have changed. Counting starts with the first read.
/// </summary>
internal sealed class FailedUndoCounter(TurnContext turn, CellStore store, HistoryJobRunner jobs)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    // The pause between two jobs grows with their length, so that they take a small share of the time.
    private static readonly TimeSpan PausePerRow = TimeSpan.FromMicroseconds(30);

    private readonly Dictionary<HistoryFile, FileCount> _countsByFile = [];

    // Null until the first read.
    private long? _nextJobTicks;
    private bool _isBusy;

    /// <summary>Returns the latest count, which lags behind the files by about a second.</summary>
    public int Read()
    {
        _nextJobTicks ??= turn.Now.Ticks;
        return _countsByFile.Values.Sum(static count => count.Workflows ?? 0);
    }

    public void OnTick()
    {
        if (_isBusy || _nextJobTicks is not { } dueTicks || turn.Now.Ticks < dueTicks) return;
        _nextJobTicks = turn.Now.After(PauseMin);
        foreach (var file in _countsByFile.Keys.Where(static file => file.IsDead).ToList()) _countsByFile.Remove(file);
        var outdated = store.History.All.Where(IsOutdated).Select(static file => (Snapshot: file.Snapshot(), file.LiveCount)).ToList();
        if (outdated.Count == 0) return;
        var (placement, planned) = (turn.Placement, new BucketSet());
        foreach (var bucket in Enumerable.Range(0, Buckets.Count).Where(placement.Plans)) planned.Add(bucket);
        _isBusy = true;
        jobs.Start(new CountFailedUndosJob(outdated.ConvertAll(static file => file.Snapshot), planned), result =>
        {
            (_isBusy, _nextJobTicks) = (false, turn.Now.After(PauseMin + ((result?.Rows ?? 0) * PausePerRow)));
            foreach (var ((snapshot, liveCount), workflows) in outdated.Zip(result?.Counts ?? []))
                _countsByFile[snapshot.File] = new FileCount(workflows, liveCount, placement);
        });
    }

    private bool IsOutdated(HistoryFile file) => file is { LiveCount: > 0, Table: not null }
        && (!_countsByFile.TryGetValue(file, out var count)
            || (count.Workflows is not null && (count.LiveCount != file.LiveCount || !ReferenceEquals(count.Placement, turn.Placement))));

    // `Workflows` is null if the file needn't be read again.
    private sealed record FileCount(int? Workflows, int LiveCount, PlacementView Placement);
}
