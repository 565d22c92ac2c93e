using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers.Schedules;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// When a node drops a bucket, every home owner in its view has each cell of it, a greater one or the tombstone, in its log. Kept by
/// following the logs of all nodes.
/// </summary>
internal sealed class DropsOnlyWhatOwnersHoldChecker(Workload work) : IChecker, IObserver
{
    private readonly Dictionary<(int Node, int Bucket), Dictionary<CellKey, Cell>> _logs = [];

    // An owner may have lost with its disk what it had confirmed. Or it has handed that on, and that drop was checked too.
    private readonly Dictionary<(int Node, int Bucket), Dictionary<CellKey, Cell>> _former = [];
    private readonly SortedSet<int> _restarted = [];
    private readonly Dictionary<WorkflowId, HlcTimestamp> _deleted = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "DropsOnlyWhatOwnersHold";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnRecovered(int node, long position) => _restarted.Add(node);

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
        if (_restarted.Remove(node)) Begin(node);
        var (frames, dropped) = LoggedRecord.Read(record);
        foreach (var bucket in dropped) TakeDrop(node, bucket);
        foreach (var frame in frames)
        {
            foreach (var cell in frame.Cells) Take(node, frame.Bucket, cell);
        }
    }

    /// <inheritdoc/>
    public void OnDiskReplaced(int node, bool toBackup) => OnDiskCorrupted(node);

    /// <inheritdoc/>
    public void OnDiskCorrupted(int node)
    {
        foreach (var (key, cells) in _logs.Where(log => log.Key.Node == node)) _former[key] = cells;
    }

    // What a crash took from the log it does not hold; what it found it does, with what this first record wrote.
    private void Begin(int node)
    {
        foreach (var key in _logs.Keys.Where(key => key.Node == node).ToList()) _logs.Remove(key);
        foreach (var bucket in work.Cluster.Nodes[node].Replica?.Held ?? [])
        {
            foreach (var cell in bucket.CellsAndTombstones) Take(node, bucket.Number, cell);
        }
    }

    private void TakeDrop(int node, int bucket)
    {
        if (!_logs.Remove((node, bucket), out var cells)) return;

        Compare(node, bucket, cells);
        _former[(node, bucket)] = cells;
    }

    private void Compare(int node, int bucket, Dictionary<CellKey, Cell> cells)
    {
        foreach (var home in work.Cluster.Nodes[node].Replica!.Placement!.Map.HomeOwners(bucket).ToArray())
        {
            var owner = work.Cluster.World.IndexOf(home);
            var (log, former) = (_logs.GetValueOrDefault((owner, bucket)), _former.GetValueOrDefault((owner, bucket)));
            var missing = cells.Values.Where(cell => !Holds(log, cell) && !Holds(former, cell) && !IsForgotten(cell));
            if (missing.FirstOrDefault(cell => !work.Cluster.Evidence.ExcusesRestamped(cell) && !WasLost(node, cell)) is { Key: var key })
                _violation ??= $"n{node} dropped bucket {bucket}, and n{owner}, who owns it, lacks a {key.Kind} cell of {key.Workflow}";
        }
    }

    // A node gives up an unreadable archive entry without a log record, and can hand off only the rest of the bucket.
    private bool WasLost(int node, Cell cell)
    {
        var machine = work.Cluster.Nodes[node];
        return machine.ArchiveCopies.Files.Where(file => machine.DamagedHistory.Contains(HistoryFile.NameOf(file.Key)))
                .SelectMany(static file => file.Value).Any(pack => pack.Any(archived => archived.Key.Workflow == cell.Key.Workflow))
            && work.Cluster.Excuses.Use(Excuse.DiskDamaged, (node, cell.Key.Workflow));
    }

    private bool Holds(Dictionary<CellKey, Cell>? log, Cell cell) =>
        log?.ContainsKey(new CellKey(cell.Key.Workflow, CellKind.Tombstone, default)) == true
        || OnlyLastVersionStaysChecker.IsOverwritten(cell, log?.GetValueOrDefault(new(cell.Key.Workflow, CellKind.Schedule, default)))
        || new[] { DroppedAttempts.SubkeyFor(cell.Key), DroppedAttempts.RoundsSubkeyOf(cell.Key.Subkey.A) }.Any(
            subkey => DroppedAttempts.Covers(log?.GetValueOrDefault(new(cell.Key.Workflow, CellKind.DroppedAttempts, subkey)), cell.Key))
        || IsOfEarlierUse(cell, log) || log?.GetValueOrDefault(cell.Key)?.CompareTo(cell) >= 0;

    // The tombstone of a workflow gives way to a later use of its key.
    private bool IsOfEarlierUse(Cell cell, Dictionary<CellKey, Cell>? log) =>
        _deleted.TryGetValue(cell.Key.Workflow, out var deleted) && cell.Timestamp <= deleted
        && log?.GetValueOrDefault(new CellKey(cell.Key.Workflow, CellKind.Definition, default))?.Timestamp > cell.Timestamp;

    // A new owner gets nothing of a workflow whose tombstone has been dropped.
    private bool IsForgotten(Cell cell) => _deleted.TryGetValue(cell.Key.Workflow, out var deleted)
        && work.Cluster.TrueMs + (work.Cluster.Skew - work.Cluster.World.Retention.Grace).TotalMilliseconds > AgeOf(cell).PhysicalMs
        && (cell.Timestamp <= deleted || cell.Key.Kind is CellKind.ScheduleProgress or CellKind.TriggeredRun or CellKind.LastRun);

    // A tombstone is not taken where its workflow is older than the low-water mark.
    private static HlcTimestamp AgeOf(Cell cell) =>
        cell.Key.Kind == CellKind.Tombstone ? CellPayloads.Tombstone(cell).Created : cell.Timestamp;

    private void Take(int node, int bucket, Cell cell)
    {
        if (cell.Key.Kind == CellKind.Tombstone && cell.Timestamp > _deleted.GetValueOrDefault(cell.Key.Workflow))
            _deleted[cell.Key.Workflow] = cell.Timestamp;
        if (!_logs.TryGetValue((node, bucket), out var cells)) _logs[(node, bucket)] = cells = [];
        if (cell.Key.Kind == CellKind.Tombstone)
        {
            foreach (var key in cells.Keys.Where(key => key.Workflow == cell.Key.Workflow)) cells.Remove(key);
        }

        if (!cells.TryGetValue(cell.Key, out var old) || old.CompareTo(cell) < 0) cells[cell.Key] = cell;
    }
}
