using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;
using TaskStatus = Swim.Core.State.TaskStatus;

namespace Swim.Simulation.Flows;

/// <summary>A status that a node is about to write, with the state that it decided on and the time by its clock.</summary>
internal sealed record FlowWrite(FlowState State, int Task, TaskStatus Status, long WallMs)
{
    public FlowTask Written => State.Run[Task];

    public FlowScope Scope => field ??= State.ScopeOf(Task, Round);

    public int Round => Child is null ? Status.Generation : State.Cells.RoundOf(Task, Status);

    /// <summary>True where a retry by hand has the task follow its child again.</summary>
    public bool KeepsChild => Status.State == TaskState.Running && State.Cells.StatusOf(Task) is { Rank: > 0 };

    /// <summary>True where an attempt, a wait or a child begins with it.</summary>
    public bool IsClaim => !KeepsChild && Status.State == (Written.IsTool ? TaskState.Claimed : TaskState.Running);

    /// <summary>Of a status that is an end. A result is written before the status that names it.</summary>
    public FlowEnd End => State.Cells.Find(CellKind.Result, CellPayloads.ResultKey(Task, Status.Detail.Result)) is { } result
        ? FlowEnd.Success(JsonNode.Parse(State.Cells.BytesOf(RunPayloads.Result(result).Output)!.Value.Span))
        : new FlowEnd(Status.State, Status.Detail.Failure.Code);

    public WorkflowId? Child => Written.Body is null ? null : (State.Cells.TargetOf(Task, Status) as ChildTarget)?.Id;
}

/// <summary>What the oracle made of a claim when it was written.</summary>
internal sealed record FlowClaim(FlowTask Written, FlowScope Scope, string Given, string Effect, int Generation, long WallMs);

/// <summary>All children and claims that any node has written, for all checkers of control flow.</summary>
internal sealed class FlowLedger(Workload work) : IObserver
{
    private readonly Dictionary<WorkflowId, FlowRun> _children = [];
    private readonly Dictionary<(WorkflowId Run, int Task, ulong Token), FlowClaim> _claims = [];
    private readonly Dictionary<(WorkflowId Run, ulong Stamp), TimeSpan> _beginnings = [];

    // Two planners may give the same token.
    private readonly Dictionary<(WorkflowId Run, int Task, ulong Token, NodeId Planner), FlowClaim> _byPlanner = [];
    private readonly List<SimAttempt> _returned = [];
    private readonly HashSet<WorkflowId> _unforeseen = [];
    private readonly List<(int Node, WorkflowId Root, Dot Dot)> _writes = [];
    private Subkey _passed;

    public Workload Work => work;

    /// <summary>The run in which a cell is being written; null for a workflow that is not all there.</summary>
    public FlowState? Writing { get; private set; }

    /// <summary>Null unless that cell is a status.</summary>
    public FlowWrite? Status { get; private set; }

    public FlowState? StateOf(WorkflowCells? cells) =>
        cells is { IsComplete: true } && RunOf(cells.Id) is { } run && !_unforeseen.Contains(run.Root) ? new FlowState(run, cells) : null;

    /// <summary>False for the workflows of other clients, and for those that the oracle cannot follow.</summary>
    public bool Judges(WorkflowId id) => !work.HasOtherClients || (RunOf(id) is { } run && !_unforeseen.Contains(run.Root));

    public bool MayBeDeleted(FlowState state) =>
        work.Cluster.Evidence.Requests.MayHaveArrived<DeleteCommand>(state.Run.Root, work.Cluster.Elapsed);

    /// <summary>A run, the children that it follows, and theirs.</summary>
    public IEnumerable<FlowState> TreeOf(FlowState? state) =>
        state?.Run.Tasks.SelectMany(task => TreeOf(StateOf(state.Cells.ChildOf(task)))).Prepend(state) ?? [];

    public FlowClaim? ClaimOf(AttemptId attempt) => _claims.GetValueOrDefault((attempt.Workflow, attempt.Task, attempt.Token));

    public FlowClaim? ClaimOf(FlowState state, int task, ResultValue result) =>
        _claims.GetValueOrDefault((state.Run.Id, task, result.Token));

    /// <summary>True if another child has claimed a task with the same effect, and so with the same idempotency key.</summary>
    public bool WasClaimedInOtherChild(FlowWrite write) => write.State.EffectOf(write.Task, write.Round) is var effect
        && _claims.Any(claim => claim.Key.Run != write.State.Run.Id && claim.Value.Effect == effect);

    /// <summary>The claim that a task's status comes from; null for none.</summary>
    public FlowClaim? ClaimOf(FlowState state, int task)
    {
        var token = state.Cells.WinnerOf(task) is { } cell ? RunPayloads.Result(cell).Token : state.Cells.StatusOf(task)?.Detail.Token;
        return _byPlanner.GetValueOrDefault((state.Run.Id, task, token ?? 0, state.Cells.StatusOf(task)?.Node ?? default))
            ?? _claims.GetValueOrDefault((state.Run.Id, task, token ?? 0));
    }

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (work.HasOtherClients) NoteUnforeseen(node, cell, now);
        Writing = StateOf(work.Cluster.Nodes[node].Replica?.Find(cell.Key.Workflow));
        Status = Writing is null || cell.Key.Kind != CellKind.Status ? null
            : new(Writing, (int)cell.Key.Subkey.A, cell.Status, now.WallMs);
        if (cell.Key.Kind is CellKind.Definition or CellKind.PhaseEntered)
            _beginnings.TryAdd((cell.Key.Workflow, cell.Timestamp.Value), work.Cluster.Elapsed);
        if (cell.Key.Kind == CellKind.AttemptPassed) _passed = cell.Key.Subkey;
        if (Status is { IsClaim: true }) Note(Status);
        else if (Status is { KeepsChild: true } && ClaimOf(Status.State, Status.Task) is { } claim)
            _claims[(cell.Key.Workflow, Status.Task, cell.Timestamp.Value)] = claim;
        else if (Status is { Child: not null, Status.State: TaskState.Running }) Note(Status, HandlerOf(Status));
    }

    /// <summary>True if the run has outlasted its timeout in true time, whatever a wrong clock has stamped.</summary>
    public bool IsTrulyOverdue(FlowState state) =>
        _beginnings.TryGetValue((state.Run.Id, (state.Cells.EnteredPhase?.Timestamp ?? state.Cells.Created).Value), out var begun)
        && (work.Cluster.Elapsed - begun).TotalMilliseconds >= state.Run.Body.TimeoutMs;

    public void OnDiskCorrupted(int node) => OnDiskReplaced(node, toBackup: false);

    public void OnDiskReplaced(int node, bool toBackup)
    {
        foreach (var (_, root, dot) in _writes.Where(write => write.Node == node))
        {
            if (!LostWrites.IsSeen(work.Cluster, node, Buckets.BucketOf(root.Place), dot)) GiveUp(root, Excuse.EffectLostWithDisk);
        }
    }

    public void OnFinished(SimAttempt attempt)
    {
        if (attempt.Result!.Kind == AttemptOutcomeKind.Succeeded) _returned.Add(attempt);
    }

    // The cell before the status names the attempt that returned the child, and the node through which it was reported.
    private FlowClaim HandlerOf(FlowWrite write) => ClaimOf(_returned.FindLast(one => one.Id.Workflow == write.State.Run.Id
        && one.ReportedTo.Exists(to => CellPayloads.AttemptEndKey(one.Id.Task, one.Id.Generation, one.Id.Attempt, to) == _passed))!.Id)!;

    // The oracle counts no memory, and knows only timestamps that follow the clock.
    private void NoteUnforeseen(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Lineage && CellPayloads.Read(cell, Lineage.Read).Root is var top && _unforeseen.Contains(top))
        {
            _unforeseen.Add(cell.Key.Workflow);
            work.Adopt(cell.Key.Workflow, top);
        }

        if (RunOf(cell.Key.Workflow)?.Root is not { } root || _unforeseen.Contains(root)) return;
        _writes.Add((node, root, cell.Dot));
        if (cell is { Key.Kind: CellKind.Status, Status.Detail.Failure.Code: MemoryShares.NotEnough }
            && WasAffected(Disruption.MemoryPressure))
            GiveUp(root, Excuse.TaskLackedMemory);
        var isAhead = cell.Timestamp.PhysicalMs > Math.Min(now.WallMs, work.Cluster.TrueMs) + HybridLogicalClock.AcceptAheadMs;
        if (isAhead && WasAffected(Disruption.WrongClock, since: TimeSpan.Zero)) GiveUp(root, Excuse.StampsInFuture);
        var isSetBack = Math.Max(cell.Timestamp.PhysicalMs, work.Cluster.TrueMs) > now.WallMs + HybridLogicalClock.AcceptAheadMs;
        if (isSetBack && work.Cluster.Skew > TimeSpan.Zero) GiveUp(root, Excuse.StampsInFuture);
    }

    private bool WasAffected(Disruption kind, TimeSpan? since = null) =>
        work.Cluster.Evidence.Disruptions.AffectedAnyNode(since ?? work.Cluster.Elapsed, work.Cluster.Elapsed, kind);

    private void GiveUp(WorkflowId root, Excuse excuse)
    {
        _unforeseen.Add(root);
        work.Cluster.Excuses.Use(excuse, root);
    }

    private FlowRun? RunOf(WorkflowId id) =>
        _children.GetValueOrDefault(id) ?? (work.Find(id)?.Flow is { } body ? new FlowRun(id, body, [null], new FlowScope()) : null);

    private void Note(FlowWrite write)
    {
        var (given, effect) = (write.State.GivenTo(write.Task), write.State.EffectOf(write.Task, write.Round));
        Note(write, new FlowClaim(write.Written, write.Scope, given, effect, write.Status.Generation, write.WallMs));
    }

    private void Note(FlowWrite write, FlowClaim claim)
    {
        var (run, task, effect) = (write.State.Run, write.Task, write.State.EffectOf(write.Task, write.Round));
        _claims[(run.Id, task, write.Status.Timestamp.Value)] = claim;
        _byPlanner[(run.Id, task, write.Status.Timestamp.Value, write.Status.Node)] = claim;
        if (write is not { Child: { } id, Written.Body: { } body }) return;

        var value = write.Written.Value?.Value(claim.Scope);
        var around = body.Kind == "run" ? claim.Scope with { Input = value } : claim.Scope;
        var child = new FlowRun(id, body, body.ItemsOf(value), around);
        _children.TryAdd(id, child with { Parent = run, Task = task, Effect = effect, Rounds = $"{run.Rounds}/{write.Round}" });
        work.Adopt(id, run.Id);
    }
}
