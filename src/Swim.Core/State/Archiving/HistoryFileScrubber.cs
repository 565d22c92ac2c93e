using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Verifies the checksums of the history files one after another, so that damage is found while the other owners still have good copies.
/// Each file is checked once per scrub period.
/// </summary>
internal sealed class HistoryFileScrubber(TurnContext turn, CellStore store, HistoryJobRunner jobs, SealingOptions options)
{
    private long? _lastCheckTicks;
    private int? _lastFileNumber;
    private bool _isBusy;

    /// <summary>Starts checking the next file if its turn has come.</summary>
    public void OnTick()
    {
        var files = store.History.All;
        if (_isBusy || files.Count == 0 || turn.Now.Since(_lastCheckTicks ??= turn.Now.Ticks) < options.ScrubPeriod / files.Count) return;
        // The first file is chosen at random, so that a node that restarts often doesn't check only the same few files.
        _lastFileNumber ??= files.ElementAt(turn.Prng.Next(files.Count)).Number;
        var file = files.FirstOrDefault(candidate => candidate.Number > _lastFileNumber, files.First());
        (_lastCheckTicks, _lastFileNumber) = (turn.Now.Ticks, file.Number);
        if (file.IsDead || file.IsDamaged) return;
        _isBusy = true;
        jobs.Start(new CheckFileJob(file), _ => _isBusy = false);
    }
}

/// <summary>Reads a whole history file, and fails if any checksum is wrong.</summary>
internal sealed record CheckFileJob(HistoryFile File) : HistoryJob<HistoryFile>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override HistoryFile Execute(HistoryDisk disk) =>
        disk.Read(File, opened => HistoryFormat.IsIntact(opened, File.Number) ? File : null);
}
