using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Nothing is collected that anybody held open, or wrote within the retention, whoever was cut off; nothing that was not collected is set
/// aside; and what was acked is held by somebody or was collected.
/// </summary>
internal sealed class NoLiveLossChecker(Workload work) : IChecker, IObserver, IWatcher
{
    private const long SkewMs = 200;
    private readonly Dictionary<WorkflowId, Life> _lives = [];
    private readonly HashSet<WorkflowId> _collected = [];
    private readonly HashSet<int> _setBack = [];
    private readonly HashSet<WorkflowId> _deleted = [];
    private readonly Dictionary<WorkflowId, HlcTimestamp> _replacedAt = [];
    private readonly HashSet<(WorkflowId Workflow, NodeId Node)> _repeats = [];
    private Owners? _owners;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NoLiveLoss";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation ?? FindLost(cluster);

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        // What is not on a disk yet may be gone after a crash, and nobody else has seen it.
        foreach (var node in cluster.UpNodes.Where(DiskLosses.Of(cluster).IsDurable))
        {
            foreach (var bucket in node.Replica!.Held)
            {
                foreach (var cells in bucket.Workflows) Note(node.Index, cells);
            }
        }

        foreach (var node in cluster.UpNodes)
        {
            foreach (var bucket in node.Replica!.Held.Where(static bucket => bucket.Forgotten.Aside.Count > 0)) JudgeAside(cluster, node, bucket);
        }
    }

    /// <inheritdoc/>
    public void OnDecayed(int node) => OnDiskSetBack(node, toBackup: false);

    /// <inheritdoc/>
    public void OnDiskSetBack(int node, bool toBackup)
    {
        _setBack.Add(node);
        // What only that disk had is gone. The next look finds the rest again.
        _lives.Clear();
    }

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Definition && _collected.Contains(cell.Key.Workflow)) _replacedAt[cell.Key.Workflow] = cell.Timestamp;
        if (cell.Key.Kind == CellKind.Definition && _lives.TryGetValue(cell.Key.Workflow, out var life)
            && life.Known.Find(cell.Key.Workflow)?.Run?.Outcome.IsTerminal() == true)
            _repeats.Add((cell.Key.Workflow, cell.Node));
        if (cell.Key.Kind != CellKind.Tombstone) return;

        if (Owners.Cells(work.Cluster.Nodes[node], cell.Key.Workflow) is { } cells) Note(node, cells);
        Judge(cell, work.Cluster.World.Forgetting);
    }

    /// <inheritdoc/>
    public void OnAsked(Command command)
    {
        if (command is DeleteCommand delete) _deleted.Add(delete.Id);
    }

    // A stand-in may: its copy of what was collected while it was away comes back to nobody. A home owner had the tombstone, unless its disk is older.
    private void JudgeAside(Simulator cluster, SimNode node, Bucket bucket)
    {
        _owners ??= cluster.Owners;
        var isHome = _owners.IsHome(node, bucket.Number) && !_setBack.Contains(node.Index);

        // A new owner has no low-water mark yet, and may take the workflow from an old disk.
        if (work.HasOtherClients && cluster.Faults.Exists(static fault => fault is RestoreFault)) isHome = false;
        var lost = bucket.Forgotten.Aside
            .FirstOrDefault(cell => ((isHome && !WasUsedAgain(cell)) || !_collected.Contains(cell.Key.Workflow))
                && !IsRemnant(bucket, cell.Key.Workflow));
        foreach (var cell in bucket.Forgotten.Aside.TakeWhile(_ => lost is null))
            cluster.Excuses.Use(Excuse.DeletedRunOnOldDisk, cell.Key.Workflow);
        if (lost is not null) _violation ??= $"n{node.Index} has set {lost.Key.Workflow} aside, {(isHome ? "as its home owner" : "which was not collected")}";
    }

    // An owner that was down may meet the next use of a key in the place of the tombstone.
    private bool WasUsedAgain(Cell aside) => aside.Timestamp < _replacedAt.GetValueOrDefault(aside.Key.Workflow);

    private bool IsRemnant(Bucket bucket, WorkflowId id) =>
        _setBack.Count > 0 && !bucket.Forgotten.Aside.Any(cell => cell.Key.Workflow == id && cell.Key.Kind == CellKind.Definition)
        && work.Cluster.Excuses.Use(Excuse.DiskDamaged, id);

    private void Note(int node, WorkflowCells cells)
    {
        if (!_lives.TryGetValue(cells.Id, out var life)) _lives[cells.Id] = life = new Life(cells.Bucket);
        if (life.Versions.TryGetValue(node, out var version) && version == (cells, cells.Version)) return;
        life.Versions[node] = (cells, cells.Version);
        foreach (var cell in cells.All) life.Known.Merge(cell);
    }

    // By all that anybody ever held of it together: one node alone may have a part, or a claim that lost.
    private void Judge(Cell tombstone, ForgettingOptions forgetting)
    {
        if (!_collected.Add(tombstone.Key.Workflow) || !_lives.TryGetValue(tombstone.Key.Workflow, out var life)) return;
        var known = life.Known.Find(tombstone.Key.Workflow)!;
        var ageMs = tombstone.Timestamp.PhysicalMs - known.All.Max(static cell => cell.Timestamp).PhysicalMs;
        if (_deleted.Contains(known.RootId)) return;

        // A node of which the collector has not heard yet may have accepted the same key.
        var members = work.Cluster.Nodes[work.Cluster.World.IndexOf(tombstone.Node)].Replica!.Placement!;
        var isOfStranger = known.All.Any(cell => members.Find(cell.Node) is null);
        if (isOfStranger && work.Cluster.Excuses.Use(Excuse.DeletionWins, known.Id)) return;
        // A child goes with its top-level workflow, whose end begins the retention.
        if (known.Lineage is null && ageMs < forgetting.Retention.TotalMilliseconds - SkewMs && !IsOnlyRepeated(known))
            _violation ??= $"{known.Id} was collected {ageMs} ms after somebody wrote in it";
        if (known.Run?.Outcome.IsTerminal() != true) _violation ??= $"{known.Id} was collected while it was open";
    }

    // A stand-in that lacks an ended workflow may accept its key again just as an owner lets it expire.
    private bool IsOnlyRepeated(WorkflowCells known) => _repeats.Contains((known.Id, known.All.MaxBy(static cell => cell.Timestamp)!.Node))
        && work.Cluster.Excuses.Use(Excuse.DeletionWins, known.Id);

    // Whatever a client was promised is held by somebody, in memory or on the disk of a node that is down, unless it was collected.
    private string? FindLost(Simulator cluster)
    {
        if (cluster.Nodes.Any(static node => !node.IsUp)) return null;
        DiskLosses.Of(cluster).CountExcused(work);
        foreach (var submission in work.Acked)
        {
            var isKept = _collected.Contains(submission.Id) || cluster.Nodes.Any(node => node.Replica!.Find(submission.Id) is not null || node.Replica.HasTombstone(submission.Id));
            if (!isKept) return $"{submission.Id}, which was acked {submission.Acked}, is nowhere and was not collected";
        }

        return null;
    }

    private sealed class Life(int bucket)
    {
        public Bucket Known { get; } = new(bucket);
        public Dictionary<int, (WorkflowCells Cells, long Version)> Versions { get; } = [];
    }
}
