using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Verifies the checksums of the history files one after another, so that damage is found while the other owners still have good copies.
/// Each file is checked once per scrub period.
/// </summary>
internal sealed class Scrubber(ReplicaCall call, CellStore store, HistoryJobs jobs, SealingOptions options)
{
    private long? _lastTicks;
    private int? _lastNumber;
    private bool _isBusy;

    /// <summary>Starts checking the next file if its turn has come.</summary>
    public void Tend()
    {
        var files = store.History.All;
        if (_isBusy || files.Count == 0 || call.Now.Since(_lastTicks ??= call.Now.Ticks) < options.ScrubPeriod / files.Count) return;
        // The first file is chosen at random, so that a node that restarts often doesn't check only the same few files.
        _lastNumber ??= files.ElementAt(call.Prng.Next(files.Count)).Number;
        var file = files.FirstOrDefault(one => one.Number > _lastNumber, files.First());
        (_lastTicks, _lastNumber) = (call.Now.Ticks, file.Number);
        if (file.IsDead || file.IsDamaged) return;
        _isBusy = true;
        jobs.Start(new CheckFile(file), _ => _isBusy = false);
    }
}

/// <summary>Reads a whole history file, and fails if any checksum is wrong.</summary>
internal sealed record CheckFile(HistoryFile File) : HistoryJob<HistoryFile>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override HistoryFile Work(HistoryDisk disk) =>
        disk.Read(File, opened => HistoryFormat.IsWhole(opened, File.Number) ? File : null);
}
