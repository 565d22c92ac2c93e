using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Evidence;

/// <summary>A tombstone that had a valid reason, with the final state of its run.</summary>
internal sealed record Deletion(TrackedWrite Tombstone, WorkflowState Outcome, bool WasRequested);

/// <summary>
/// Decides whether each tombstone is justified. A run may be deleted only after it has finished, and then only at a client's request or
/// after its retention period. Any other tombstone is a violation, and excuses nothing.
/// </summary>
internal sealed class DeletionLog(Simulator cluster, WriteHistory writes, RequestLog requests) : IObserver
{
    private const long UsualSkewMs = 200;

    private readonly Dictionary<WorkflowId, List<Deletion>> _justified = [];
    private TrackedWrite? _lastAnnounced;

    /// <summary>
    /// Raised just before a run is first deleted, if the deleting node has all of its writes. This is the last chance to check the run.
    /// </summary>
    public event Action<SimNode, WorkflowCells>? Deleting;

    /// <summary>Describes the first tombstone that wasn't justified.</summary>
    public string? Violation { get; private set; }

    /// <summary>Returns the justified deletions of the workflow's top-level run, oldest first.</summary>
    public IReadOnlyList<Deletion> Of(WorkflowId workflow) => _justified.GetValueOrDefault(writes.RootOf(workflow)) ?? [];

    public bool WasDeleted(WorkflowId workflow, TimeSpan since = default) => Of(workflow) is [.., var last] && last.Tombstone.At >= since;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Tombstone) return;
        if (Owners.Cells(cluster.Nodes[node], cell.Key.Workflow) is not { } cells)
        {
            // Cancellation records are tombstones too, but of no workflow.
            if (writes.SubmissionsOf(cell.Key.Workflow).Any()) Violation ??= $"n{node} deleted {cell.Key.Workflow} without having it";
            return;
        }

        var tombstone = writes.Find(cell)!;
        if (ScheduleVersions.IsSchedule(cells.Id))
        {
            if (StoredSchedule.Of(cells) is { } schedule) Violation ??= $"n{node} collected schedule {schedule.Name}, which wasn't deleted";
            else _justified[cells.Id] = [.. Of(cells.Id), new Deletion(tombstone, WorkflowState.Cancelled, WasRequested: true)];
            return;
        }

        var isRequested = requests.MayHaveArrived<DeleteCommand>(cells.RootId, cluster.Elapsed);
        var wrong = cells.Lineage is null ? CheckRun(tombstone, cells, isRequested) : CheckChild(node, cells, isRequested);
        if (wrong is not null)
        {
            Violation ??= $"n{node} deleted {cells.Id} at {cluster.Elapsed.TotalSeconds:0.000} s {wrong}";
            return;
        }

        // A requested deletion begins with the children.
        if ((isRequested || cells.Lineage is null) && cells.Root is { IsOpen: false } root) Announce(tombstone, root);
        if (cells.Lineage is null) _justified[cells.Id] = [.. Of(cells.Id), new Deletion(tombstone, cells.Run!.Outcome, isRequested)];
    }

    // A crash discards the tombstones that weren't on disk yet.
    public void OnRecovered(int node, long position)
    {
        foreach (var deletions in _justified.Values) deletions.RemoveAll(one => one.Tombstone.Node == node && !one.Tombstone.WasDurable);
    }

    private void Announce(TrackedWrite tombstone, WorkflowCells root)
    {
        var isComplete = !tombstone.Missed.Any(missed => missed.Disks.Count > 0 && writes.AreOfOneRun(missed.Workflow, root.Id));
        var hasBegun = _lastAnnounced?.At == tombstone.At && writes.RootOf(_lastAnnounced.Workflow) == root.Id;
        _lastAnnounced = tombstone;
        if (isComplete && !hasBegun && !WasDeleted(root.Id)) Deleting?.Invoke(cluster.Nodes[tombstone.Node], root);
    }

    private string? CheckRun(TrackedWrite tombstone, WorkflowCells cells, bool isRequested)
    {
        if (cells.Run?.Outcome.IsTerminal() != true) return "before it had finished";
        if (isRequested) return null;
        if (CheckExpiry(tombstone, cells) is { } early) return early;
        if (WasDeleted(cells.Id)) return null;

        // The run must also have expired by what the other nodes have stored. A term doesn't count, because a node takes one even to
        // reject a signal for a finished run.
        var merged = new Bucket(cells.Bucket);
        var unknown = tombstone.Missed
            .Where(missed => missed.Workflow == cells.Id && missed.Disks.Count > 0 && missed.Kind != CellKind.Term).ToList();

        // An attempt that outlasts the retention can report a second success while the run is being deleted. That changes no result.
        unknown.RemoveAll(missed => missed.Kind == CellKind.Duplicate && CheckExpiry(missed, cells) is null);
        if (unknown.Count == 0) return null;
        foreach (var cell in cells.All.Concat(unknown.Select(static missed => missed.Cell))) merged.Merge(cell);
        if (merged.Find(cells.Id) is not { } whole || CheckExpiry(tombstone, whole) is not { } wrong) return null;
        var isOfAnotherUse = unknown.Exists(missed => missed.Kind == CellKind.Definition && IsAcceptedAgain(missed));
        return isOfAnotherUse && cluster.Excuses.Use(Excuse.DeletionWins, cells.Id) ? null : $"{wrong} on n{unknown[^1].Node}";

        // A stand-in that lacks the finished run, or a node of another cluster, may have accepted the same key.
        bool IsAcceptedAgain(TrackedWrite submission) => (!whole.IsOpen && cells.All.All(cell => writes.Find(cell)?.At <= submission.At))
            || cluster.Nodes[tombstone.Node].Replica!.Placement!.Find(submission.Cell.Node) is null;
    }

    // Returns null if the run had expired at the time of the write.
    private string? CheckExpiry(TrackedWrite write, WorkflowCells cells)
    {
        if (cells.Run?.Outcome.IsTerminal() != true) return "while it was unfinished";
        var ageMs = write.Cell.Timestamp.PhysicalMs - cells.All.Max(static cell => cell.Timestamp).PhysicalMs;
        var longer = cells.Run!.Outcome is WorkflowState.Failed or WorkflowState.Partial ? cluster.World.Retention.FailedRetention : null;
        var retention = cells.Definition!.Retention ?? longer ?? cluster.World.Retention.Retention;
        return ageMs + UsualSkewMs < retention.TotalMilliseconds ? $"without a request, {ageMs} ms after its last change" : null;
    }

    private string? CheckChild(int node, WorkflowCells child, bool isRequested)
    {
        var isOrphan = child.Parent is null
            && (Of(child.Id).Any(deletion => deletion.WasRequested || !child.IsOpen || Overrides(deletion))
                || writes.SubmissionsOf(child.Lineage!.Parent).Any(IsLost) || cluster.Evidence.LostRootOf(child.Id));
        if (isOrphan || (isRequested && child.Root is { IsOpen: false })) return null;

        // A node that is short of memory deletes the compensations that have finished.
        var isSpentUndo = !child.IsOpen && child.SelfAndAncestors().Any(static one => one.IsUndo);
        var hasLimit = cluster.Nodes[node].Replica!.Internals().Turn.Settings.MemoryBytes < MemoryShares.Unbounded;
        return isSpentUndo && hasLimit ? null : $"although it is unfinished, or its run {child.RootId} is kept";

        // A node that was cut off from the deletion has accepted the key again.
        bool Overrides(Deletion deletion) => writes.SubmissionsOf(child.Id).Any(write => write.Missed.Contains(deletion.Tombstone))
            && cluster.Excuses.Use(Excuse.DeletionWins, child.RootId);

        static bool IsLost(TrackedWrite submission) => submission.IsLost;
    }
}
