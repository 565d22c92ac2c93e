using Swim.Core.State;
using Swim.Simulation.Checkers.Schedules;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Replay;

/// <summary>Compares a bucket in a node's memory with the same bucket after a replay of the node's log.</summary>
internal static class BucketComparison
{
    /// <summary>Describes the first difference, or returns null.</summary>
    public static string? FindDifference(Bucket held, Bucket replayed, ArchiveCopies copies, Predicate<Cell>? mayReturn = null)
    {
        if (held.Tombstones.LowWaterMark != replayed.Tombstones.LowWaterMark)
            return $"the low-water mark is {held.Tombstones.LowWaterMark} in memory and {replayed.Tombstones.LowWaterMark} after replay";
        if (!held.Context.SameAs(replayed.Context))
            return $"the context is {Describe(held.Context)} in memory and {Describe(replayed.Context)} after replay";
        return CompareCells(held, replayed, copies, mayReturn) ?? CompareQuarantined(held, replayed);
    }

    private static string? CompareCells(Bucket held, Bucket replayed, ArchiveCopies copies, Predicate<Cell>? mayReturn)
    {
        if (held.Digest == replayed.Digest && PacksOf(held).SequenceEqual(PacksOf(replayed))
            && TombstonesOf(held).SequenceEqual(TombstonesOf(replayed))) return null;

        // Sealing is not logged, so the same cell may be in a history file on one side and in memory on the other.
        var (expected, actual) = (CellsOf(held, copies), CellsOf(replayed, copies));
        foreach (var (key, cell) in expected)
        {
            if (!actual.Remove(key, out var other)) return $"replay loses the cell {key}";
            if (!cell.SameAs(other)) return $"replay returns another value for the cell {key}";
        }

        var extra = actual.Values.Where(cell => mayReturn?.Invoke(cell) != true).MinBy(static cell => cell.Key);
        return extra is null ? null : $"replay returns the cell {extra.Key}, which is not in memory";
    }

    // Replay may quarantine more: a record can be replayed over a checkpoint that already has a later use of the same ID.
    private static string? CompareQuarantined(Bucket held, Bucket replayed) =>
        held.Tombstones.QuarantinedCells.ExceptBy(replayed.Tombstones.QuarantinedCells.Select(static cell => cell.Key), static cell => cell.Key)
            .Select(static cell => $"replay loses the quarantined cell {cell.Key}").FirstOrDefault();

    private static Dictionary<CellKey, Cell> CellsOf(Bucket bucket, ArchiveCopies copies)
    {
        var cells = bucket.UnarchivedCells.ToDictionary(static cell => cell.Key);
        foreach (var cell in PacksOf(bucket).SelectMany(pack => copies.Files[pack.File][pack.Ordinal]))
        {
            if (!cells.TryGetValue(cell.Key, out var other) || other.CompareTo(cell) < 0) cells[cell.Key] = cell;
        }

        return cells.Values.Where(cell => !IsOutlived(cell) && !IsOfOldVersion(cell)).ToDictionary(static cell => cell.Key);

        // The old versions of a schedule are freed only after the replay.
        bool IsOfOldVersion(Cell cell) =>
            OnlyLastVersionStaysChecker.IsOverwritten(cell, ScheduleVersions.CurrentOf(bucket.Find(cell.Key.Workflow)));

        // A planner starts a child without reading the pack that has the tombstone of an earlier child with that ID.
        bool IsOutlived(Cell cell) => cell.Key.Kind == CellKind.Tombstone
            && cells.GetValueOrDefault(cell.Key with { Kind = CellKind.Lineage })?.Timestamp > cell.Timestamp;
    }

    private static IEnumerable<(int File, int Ordinal)> PacksOf(Bucket bucket) =>
        bucket.Archive?.All.Select(static pack => (pack.File.Number, pack.Ordinal)) ?? [];

    private static IEnumerable<ulong> TombstonesOf(Bucket bucket) => bucket.Tombstones.All.Select(static entry => entry.Cell.Digest);

    private static string Describe(DotContext context) => $"{{{string.Join(' ', context.Vector)}; {string.Join(' ', context.Cloud)}}}";
}
