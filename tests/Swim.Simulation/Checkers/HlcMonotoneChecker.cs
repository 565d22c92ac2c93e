using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// The stamps of a node's own writes rise from record to record: within a life, and over a restart above all that an earlier life had
/// on its disk and so may have handed out. The claim of a majority bears the stamp under which its votes were asked for, and is
/// written when they are won: that one was given out in this life and stands in one claim only.
/// </summary>
internal sealed class HlcMonotoneChecker(Workload work) : IChecker, IObserver
{
    private readonly SortedDictionary<int, HlcTimestamp> _last = [];
    private readonly SortedDictionary<int, HlcTimestamp> _before = [];
    private readonly HashSet<(int Node, HlcTimestamp Timestamp)> _claimed = [];
    private readonly SortedDictionary<int, Queue<HlcTimestamp>> _undurable = [];
    private readonly SortedDictionary<int, HlcTimestamp> _durable = [];
    private readonly HashSet<(CellKey Key, Dot Dot)> _reissued = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "HlcMonotone";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnRecovered(int node, long position)
    {
        _undurable[node] = new Queue<HlcTimestamp>();
        _before[node] = _last[node] = _durable.GetValueOrDefault(node);
    }

    /// <inheritdoc/>
    public void OnRestamped(int node)
    {
        var now = HlcTimestamp.From(work.Cluster.TrueMs, 0);
        if (_durable.GetValueOrDefault(node) > now && work.Cluster.Excuses.Use(Excuse.Restamped, node)) _durable[node] = now;
    }

    /// <inheritdoc/>
    public void OnDiskReplaced(int node, bool toBackup)
    {
        _durable.Remove(node);
        _claimed.RemoveWhere(claim => claim.Node == node);
    }

    /// <inheritdoc/>
    public void OnReissuing(Cell original, Cell copy) => _reissued.Add((copy.Key, copy.Dot));

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        var (highest, before) = (HlcTimestamp.Zero, _last[node]);
        foreach (var cell in OwnCells(record).Where(cell => !MayBeBackdated(cell) && !_reissued.Contains((cell.Key, cell.Dot))))
        {
            Judge(node, cell, before);
            if (cell.Timestamp > highest) highest = cell.Timestamp;
        }

        _undurable[node].Enqueue(highest);
        if (highest > before) _last[node] = highest;
    }

    // These take their timestamps from a deleted schedule of the same name.
    private static bool MayBeBackdated(Cell cell) => ScheduleVersions.IsSchedule(cell.Key.Workflow)
        && cell.Key.Kind is CellKind.Definition or CellKind.Tombstone or CellKind.Paused or CellKind.Backfill;

    private void Judge(int node, Cell cell, HlcTimestamp before)
    {
        var isClaim = IsMajorityClaim(cell);
        var floor = isClaim ? _before[node] : before;
        if (cell.Timestamp <= floor) _violation ??= $"n{node} wrote with stamp {cell.Timestamp} after it had used {floor}";
        if (isClaim && !_claimed.Add((node, cell.Timestamp))) _violation ??= $"n{node} wrote two claims with stamp {cell.Timestamp}";
    }

    private bool IsMajorityClaim(Cell cell) =>
        cell.Key.Kind == CellKind.Status && work.Find(cell.Key.Workflow) is { IsMajority: true } && cell.Status.State == TaskState.Claimed;

    /// <inheritdoc/>
    public void OnSynced(int node, long records)
    {
        for (; records > 0; records--)
        {
            var stamp = _undurable[node].Dequeue();
            if (stamp > _durable.GetValueOrDefault(node)) _durable[node] = stamp;
        }
    }

    private static List<Cell> OwnCells(ReadOnlyMemory<byte> record)
    {
        var reader = new MessagePackReader(record);
        reader.ReadArrayHeader();
        var writerId = reader.ReadUInt64();
        var cells = new List<Cell>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--)
        {
            var frame = DeltaFrameCodec.Read(ref reader);
            if (frame.Writer == writerId) cells.AddRange(frame.Cells);
        }

        return cells;
    }
}
