using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Api;

/// <summary>A list or count that is being made of the runs in memory.</summary>
internal interface IRunScan
{
    /// <summary>Takes the next run in the order of lists. Returns false once it needs no more.</summary>
    bool Take(ListPlace place, DerivedRun run);
}

/// <summary>
/// Takes lists and counts through the runs in memory. One that needs more than a step goes on in later turns, one scan at a time.
/// Nothing is sealed during a scan, so the history files of its beginning have all that it does not see.
/// </summary>
internal sealed class RunScans(ReplicaCall call, CellStore store, RunTable runs)
{
    public static readonly NodeTimer Timer = new(5, 0, 0);

    private const int WaitingMax = 64;
    private const int LooksPerPlan = 128;

    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(1);

    private readonly Queue<(long UntilTicks, Func<bool, LongScan?> Begin)> _waiting = [];
    private LongScan? _current;
    private bool _isTimerSet;

    /// <summary>Runs one step, and returns true if that has ended the scan. A node with a full disk has no timers, and runs all of it.</summary>
    public bool TryAtOnce(IRunScan scan, ListPlace after) => TakeStep(scan, after) is null;

    /// <summary>
    /// Calls <paramref name="begin"/> when the turn of a long scan has come, and tells it whether its asker still waits. Returns false if
    /// too many are waiting.
    /// </summary>
    public bool TryQueue(Func<bool, LongScan?> begin)
    {
        if (_waiting.Count >= WaitingMax) return false;
        _waiting.Enqueue((call.Now.After(call.Settings.ListTimeout), begin));
        GoOnSoon();
        return true;
    }

    public void OnTimer()
    {
        _isTimerSet = false;
        if (_current is null && !store.History.IsIndexing && _waiting.TryDequeue(out var next))
            _current = next.Begin(call.Now.Ticks < next.UntilTicks);
        if (_current is { } current)
        {
            var isGivenUp = call.Now.Ticks >= current.UntilTicks || (store.History.IsIndexing && store.Commons.IsTight);
            _current = !isGivenUp && TakeStep(current.Scan, current.After) is { } reached ? current with { After = reached } : null;
            if (_current is null) current.OnEnded(!isGivenUp);
        }

        store.History.IsMemoryScanned = _current is not null;
        if (_current is not null || _waiting.Count > 0) GoOnSoon();
    }

    // Returns the place after which the scan goes on, or null at its end.
    private ListPlace? TakeStep(IRunScan scan, ListPlace after)
    {
        var left = call.IsDiskFull ? int.MaxValue : call.Settings.StepWorkflows * LooksPerPlan;
        foreach (var (place, run) in runs.After(after))
        {
            if (!scan.Take(place, run)) break;
            if (--left == 0) return place;
        }

        return null;
    }

    private void GoOnSoon()
    {
        if (!_isTimerSet) call.Outbox.SetTimer(Timer, call.Now.After(StepPause));
        _isTimerSet = true;
    }

    /// <summary>A scan over several turns. <paramref name="OnEnded"/> is told whether it is whole: it gives way when memory is short.</summary>
    internal sealed record LongScan(IRunScan Scan, ListPlace After, Action<bool> OnEnded)
    {
        /// <summary>A list is of no use after its asker has gone, while a count is kept for the next one.</summary>
        public long UntilTicks { get; init; } = long.MaxValue;
    }
}
