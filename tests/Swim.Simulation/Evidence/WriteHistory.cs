using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Simulation.Evidence;

/// <summary>Records every write of every node, and finds the writes of a workflow or of a whole run.</summary>
internal sealed class WriteHistory(Simulator cluster) : IObserver
{
    private readonly Dictionary<(int Bucket, Dot Dot), TrackedWrite> _byDot = [];
    private readonly Dictionary<int, List<TrackedWrite>> _byBucket = [];
    private readonly Dictionary<WorkflowId, List<TrackedWrite>> _byWorkflow = [];
    private readonly Dictionary<ulong, HashSet<WorkflowId>> _byRootPlace = [];
    private readonly Dictionary<WorkflowId, WorkflowId> _roots = [];
    private readonly Dictionary<(int Node, int Bucket), ReplicaLag> _lags = [];

    public IEnumerable<TrackedWrite> All => _byBucket.Values.SelectMany(static writes => writes);

    /// <summary>The top-level workflows that any node has stored.</summary>
    public IEnumerable<WorkflowId> Runs => _byWorkflow.Keys.Where(id => !_roots.ContainsKey(id) && SubmissionsOf(id).Any());

    public TrackedWrite? Find(Cell cell) => _byDot.GetValueOrDefault((BucketOf(cell.Key.Workflow), cell.Dot));

    public WorkflowId RootOf(WorkflowId workflow) => _roots.GetValueOrDefault(workflow, workflow);

    public IReadOnlyList<TrackedWrite> InBucket(int bucket) => _byBucket.GetValueOrDefault(bucket) ?? [];

    /// <summary>Returns the durable writes of one workflow, oldest first.</summary>
    public IEnumerable<TrackedWrite> Of(WorkflowId workflow) =>
        _byWorkflow.GetValueOrDefault(workflow)?.Where(static write => write.WasDurable) ?? [];

    /// <summary>Returns the durable writes of the workflow's whole tree, and of the trees that compete for its idempotency key.</summary>
    public IEnumerable<TrackedWrite> OfRun(WorkflowId workflow) =>
        _byRootPlace.GetValueOrDefault(RootOf(workflow).Place)?.SelectMany(Of) ?? [];

    public bool AreOfOneRun(WorkflowId one, WorkflowId other) => RootOf(one).Place == RootOf(other).Place;

    /// <summary>There are several if two owners accepted the workflow, or if its key was used again.</summary>
    public IEnumerable<TrackedWrite> SubmissionsOf(WorkflowId workflow) =>
        Of(workflow).Where(static write => write.Kind == CellKind.Definition);

    public TrackedWrite? ClaimOf(AttemptId attempt) => _byWorkflow.GetValueOrDefault(attempt.Workflow)?.Find(write =>
        write.IsClaim && write.Cell.Timestamp.Value == attempt.Token && write.Cell.Key.Subkey.A == (ulong)attempt.Task
        && write.Cell.Status.Attempt == attempt.Attempt && (write.WasDurable || WasStoredAsCancelled(write)));

    public void OnWriting(int node, Cell cell, Now now)
    {
        var (id, number) = (cell.Key.Workflow, BucketOf(cell.Key.Workflow));
        if (cluster.Nodes[node].Replica is not { Placement: { } placement } replica) return;
        // Some cells of a schedule are backdated on purpose.
        var stampMs = ScheduleVersions.IsSchedule(id) ? Math.Max(cell.Timestamp.PhysicalMs, now.WallMs) : cell.Timestamp.PhysicalMs;
        var write = new TrackedWrite(cell, node, cluster.Elapsed)
        {
            ClockErrorMs = Math.Max(Math.Abs(now.WallMs - cluster.TrueMs), Math.Abs(stampMs - cluster.TrueMs)),
            Missed = FindMissed(node, replica.FindInMemory(number)!),
            Executors = ExecutorsOf(cell, replica),
            Owners = number == Buckets.System ? [] : Array.ConvertAll(placement.Map.HomeOwners(number).ToArray(), cluster.World.IndexOf),
            HadQuorumOfOne = number != Buckets.System && IsQuorumOfOne(placement, number),
        };
        _byDot[(number, cell.Dot)] = write;
        GetOrAdd(_byBucket, number).Add(write);
        GetOrAdd(_byWorkflow, id).Add(write);
        if (cell.Key.Kind == CellKind.Lineage) _roots[id] = CellPayloads.Read(cell, Lineage.Read).Root;
        GetOrAdd(_byRootPlace, RootOf(id).Place).Add(id);
    }

    public void OnReissuing(Cell original, Cell copy)
    {
        if (Find(original) is { } write) _byDot[(BucketOf(copy.Key.Workflow), copy.Dot)] = write;
    }

    public void OnRestamped(int node)
    {
        foreach (var write in All.Where(write => write.Cell.Timestamp.PhysicalMs >= cluster.TrueMs)) write.WasRestamped = true;
    }

    public void OnNotice(int node, Notice notice)
    {
        if (notice is not WinnerFlipped { From: TaskState.Failed } flip || cluster.Nodes[node].Replica is not { } replica) return;
        var failures = Of(flip.Workflow).Where(write => write is { Kind: CellKind.Status, Cell.Status.State: TaskState.Failed }
            && !write.WasRestamped && replica.Internals().Store.TaskNameOf(flip.Workflow, (int)write.Cell.Key.Subkey.A) == flip.Task);
        foreach (var failure in failures) failure.WasLoggedAsReplaced = true;
    }

    private static int BucketOf(WorkflowId id) => id == SystemCells.Id ? Buckets.System : Buckets.BucketOf(id.Place);

    private static TValue GetOrAdd<TKey, TValue>(Dictionary<TKey, TValue> dictionary, TKey key)
        where TKey : notnull
        where TValue : new() => dictionary.TryGetValue(key, out var value) ? value : dictionary[key] = new TValue();

    // One of two owners decides alone after the other has shut down gracefully.
    private static bool IsQuorumOfOne(PlacementView placement, int bucket) => placement.Map.HomeOwners(bucket) switch
    {
        [var one, var other] => placement.Find(one)?.Meta.IsDraining == true || placement.Find(other)?.Meta.IsDraining == true,
        var owners => owners.Length < 2,
    };

    // If a task is claimed and cancelled in one turn, the log has only the cancellation, which counts the attempt.
    private bool WasStoredAsCancelled(TrackedWrite claim) => Of(claim.Workflow).Any(write =>
        write.Node == claim.Node && write.At == claim.At && write.Cell.Key == claim.Cell.Key
        && write.Cell.Status is { State: TaskState.Cancelled } status && status.Attempt == claim.Cell.Status.Attempt);

    // A context forgets writers whose cells were all overwritten, so an informed successor counts too.
    private bool Knows(Bucket bucket, TrackedWrite write) => bucket.Context.Contains(write.Cell.Dot)
        || DroppedAttempts.Covers(bucket.Find(write.Workflow), write.Cell.Key)
        || (bucket.Find(write.Workflow)?.Find(write.Kind, write.Cell.Key.Subkey) is { } held
            && Find(held) is { } successor && successor.At >= write.At && !successor.Missed.Contains(write));

    private int[] ExecutorsOf(Cell cell, ReplicaCore replica)
    {
        if (cell is not { Key.Kind: CellKind.Status, Status.State: TaskState.Claimed }) return [];
        var node = cluster.World.IndexOf(cell.Status.Detail.Executor);
        var task = replica.Find(cell.Key.Workflow)?.Definition?.Tasks.ElementAtOrDefault((int)cell.Key.Subkey.A);
        return task?.Need.IsForWorker == true ? [node, DisruptionLog.Workers] : [node];
    }

    private TrackedWrite[] FindMissed(int node, Bucket bucket)
    {
        // A restart or a handoff replaces the node's bucket, and the new one may know less.
        if (!_lags.TryGetValue((node, bucket.Number), out var lag) || lag.Bucket != bucket)
            _lags[(node, bucket.Number)] = lag = new ReplicaLag(bucket);
        var writes = InBucket(bucket.Number);
        while (lag.Compared < writes.Count) lag.Missing.Add(writes[lag.Compared++]);
        lag.Missing.RemoveAll(write => Knows(bucket, write));
        return [.. lag.Missing];
    }

    private sealed class ReplicaLag(Bucket bucket)
    {
        public Bucket Bucket => bucket;

        /// <summary>The number of writes to the bucket that are either known to this replica or listed as missing.</summary>
        public int Compared { get; set; }

        public List<TrackedWrite> Missing { get; } = [];
    }
}
