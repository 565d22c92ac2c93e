using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Tells damage that stays from a failure that may pass. A file whose bytes can be read and have a bad checksum will never be whole again,
/// while a missing file or a read error may be mended.
/// </summary>
internal sealed class CorruptFiles(CellStore store, HistoryJobs jobs)
{
    private readonly HashSet<HistoryFile> _checked = [];
    private readonly HashSet<HistoryFile> _corrupt = [];
    private bool _isBusy;

    /// <summary>True where some files are damaged, and each of them has a bad checksum.</summary>
    public bool ExplainAllDamage => _corrupt.Count > 0 && Damaged.All(_corrupt.Contains);

    private IEnumerable<HistoryFile> Damaged => store.History.All.Where(static file => file is { IsDamaged: true, IsDead: false });

    /// <summary>Checks the next damaged file. Each is checked once.</summary>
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

    /// <summary>Reads all of a file. Unlike <see cref="CheckFile"/> it fails only where the medium does.</summary>
    private sealed record FindCorruption(HistoryFile File) : HistoryJob<Verdict>
    {
        public override HistoryLane Lane => HistoryLane.Upkeep;

        protected override Verdict Work(HistoryDisk disk) =>
            disk.Read(File, opened => new Verdict(!HistoryFormat.IsWhole(opened, File.Number)));
    }

    private sealed record Verdict(bool IsCorrupt);
}
