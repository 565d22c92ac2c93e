using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Checks damaged history files in the background, to distinguish permanent corruption from a failure that may be transient. A file that
/// can be read but has a bad checksum will never recover, whereas a missing file or a read error might. <c>HistoryFileRepairer</c> gives up
/// on corrupt data sooner.
/// </summary>
internal sealed class CorruptionChecker(CellStore store, HistoryJobRunner jobs)
{
    private readonly HashSet<HistoryFile> _checkedFiles = [];
    private readonly HashSet<HistoryFile> _corruptFiles = [];
    private bool _isBusy;

    /// <summary>True if some files are damaged, and every one of them has a bad checksum.</summary>
    public bool IsAllDamagePermanent => _corruptFiles.Count > 0 && DamagedFiles.All(_corruptFiles.Contains);

    private IEnumerable<HistoryFile> DamagedFiles => store.History.All.Where(static file => file is { IsDamaged: true, IsDead: false });

    /// <summary>Starts checking the next damaged file. Each file is checked once.</summary>
    public void OnTick()
    {
        _checkedFiles.RemoveWhere(static file => file.IsDead);
        _corruptFiles.IntersectWith(_checkedFiles);
        if (_isBusy || DamagedFiles.FirstOrDefault(file => !_checkedFiles.Contains(file)) is not { } next) return;
        _isBusy = true;
        _checkedFiles.Add(next);
        jobs.Start(new FindCorruptionJob(next), result =>
        {
            _isBusy = false;
            if (result is { IsCorrupt: true }) _corruptFiles.Add(next);
        });
    }

    /// <summary>
    /// Reads a whole file. Unlike <see cref="CheckFileJob"/>, it reports a bad checksum as its result, and fails only if the disk does.
    /// </summary>
    private sealed record FindCorruptionJob(HistoryFile File) : HistoryJob<CorruptionResult>
    {
        public override HistoryLane Lane => HistoryLane.Upkeep;

        protected override CorruptionResult Execute(HistoryDisk disk) =>
            disk.Read(File, opened => new CorruptionResult(!HistoryFormat.IsIntact(opened, File.Number)));
    }

    private sealed record CorruptionResult(bool IsCorrupt);
}
