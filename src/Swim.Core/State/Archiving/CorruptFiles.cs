using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Checks damaged history files in the background, to distinguish permanent corruption from a failure that may be transient. A file that
/// can be read but has a bad checksum will never recover, whereas a missing file or a read error might. <c>HistoryFileRepairer</c> gives up
/// on corrupt data sooner.
/// </summary>
internal sealed class CorruptFiles(CellStore store, HistoryJobs jobs)
{
    private readonly HashSet<HistoryFile> _checked = [];
    private readonly HashSet<HistoryFile> _corrupt = [];
    private bool _isBusy;

    /// <summary>True if some files are damaged, and every one of them has a bad checksum.</summary>
    public bool ExplainAllDamage => _corrupt.Count > 0 && Damaged.All(_corrupt.Contains);

    private IEnumerable<HistoryFile> Damaged => store.History.All.Where(static file => file is { IsDamaged: true, IsDead: false });

    /// <summary>Starts checking the next damaged file. Each file is checked once.</summary>
    public void Tend()
    {
        _checked.RemoveWhere(static file => file.IsDead);
        _corrupt.IntersectWith(_checked);
        if (_isBusy || Damaged.FirstOrDefault(file => !_checked.Contains(file)) is not { } next) return;
        _isBusy = true;
        _checked.Add(next);
        jobs.Start(new FindCorruption(next), found =>
        {
            _isBusy = false;
            if (found is { IsCorrupt: true }) _corrupt.Add(next);
        });
    }

    /// <summary>
    /// Reads a whole file. Unlike <see cref="CheckFile"/>, it reports a bad checksum as its result, and fails only if the disk does.
    /// </summary>
    private sealed record FindCorruption(HistoryFile File) : HistoryJob<Verdict>
    {
        public override HistoryLane Lane => HistoryLane.Upkeep;

        protected override Verdict Work(HistoryDisk disk) =>
            disk.Read(File, opened => new Verdict(!HistoryFormat.IsWhole(opened, File.Number)));
    }

    private sealed record Verdict(bool IsCorrupt);
}
