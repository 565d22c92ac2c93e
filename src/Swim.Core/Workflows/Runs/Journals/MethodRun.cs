using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The in-memory state of one run of a workflow method: its consensus log (<c>Chain</c>), the <c>Journal</c> that follows from the
/// committed entries, and the planner's notes about the run. The method is a single task, whose attempts are its decisions (resumptions of
/// its code). A term is one planner's period of leadership for the run, and a fork is a log with two committed branches. The chain and the
/// journal are built on first use, because lists need neither.
/// </summary>
internal sealed class MethodRun(WorkflowCells run, TaskDefinition task)
{
    private EntryChain? _chain;
    private Journal? _journal;

    public TaskDefinition Task => task;

    public EntryChain Chain => (_chain ??= new EntryChain(run)).Refresh();

    public Journal Journal => _journal = (_journal ?? new Journal(run, task.Index)).Refresh(Chain);

    /// <summary>The journal, or null if it hasn't been needed on this node yet.</summary>
    public Journal? JournalIfRead => _journal is null ? null : Journal;

    /// <summary>The reason why the run is blocked, or null. A failed decision blocks the run until its next attempt starts.</summary>
    public TaskFailure? BlockReason => run.StatusOf(task.Index) switch
    {
        _ when run.IsHaltedByFork => Forks.BlockReasonOf(run),
        { State: TaskState.RetryWait, Detail.Failure: { Code.Length: > 0 } failure } => failure,
        _ => null,
    };

    /// <summary>
    /// True if the run's own journal has forked. A fork requires commit markers (<c>CommitMarker</c> cells) of two terms, so most runs don't
    /// need their chain to be built.
    /// </summary>
    public bool HasForked => (_chain is not null || run.OfKind(CellKind.CommitMarker).Skip(1).Any()) && Chain.HasForked;

    /// <summary>True from a manual retry until the journal has recorded that retry.</summary>
    public bool IsRetryPending => run.Generation > 0 && run.Generation > Journal.Generation && !HasTaskEnded;

    /// <summary>
    /// True once the method's task has finished. After a fork, that can happen although the journal has no final command.
    /// </summary>
    public bool HasTaskEnded => run.Run![task.Index].IsTerminal();

    /// <summary>True once the method can receive no more inputs. Its steps may still be stopping or compensating.</summary>
    public bool HasFinished => HasTaskEnded || (Journal.FinalCommand is not null && !IsRetryPending);

    /// <summary>True if the method has finished, but this node is missing its final decision.</summary>
    public bool IsFinalDecisionMissing => HasTaskEnded && Journal.FinalCommand is null && !run.Root!.HasFork
        && (Journal.IsBehind || Journal.Decisions.Count > 0 || run.Run![task.Index] == TaskState.Succeeded);

    /// <summary>This planner's progress in handing the run over to its successor. Null until the method continues as a new run.</summary>
    public Handover? Handover { get; set; }

    /// <summary>True from a cancellation or the run's timeout until the method has received it.</summary>
    public bool IsCancelPending =>
        run.Phase != WorkflowPhase.Active && Journal is { IsCancelled: false, FinalCommand: null } && !HasTaskEnded;

    /// <summary>
    /// The decision that this planner last requested from a worker. Null once the worker's response can no longer be stored.
    /// </summary>
    public PendingDecision? RequestedDecision { get; set; }

    /// <summary>The generation of the method's task in which this node last stored a decision.</summary>
    public int? DecidedGeneration { get; set; }

    /// <summary>
    /// The generation in which this node found the run blocked, or about to continue as a new run, while a cancellation was pending. In
    /// that generation, the cancellation is delivered ahead of the other inputs.
    /// </summary>
    public int? CancelFirstGeneration { get; set; }

    /// <summary>True if this planner last found nothing to do but to wait for an input.</summary>
    public bool IsAsleep { get; set; }

    /// <summary>The wall-clock time at which this planner last discarded expired requests, or 0.</summary>
    public long LastExpiryMs { get; set; }

    /// <summary>True once this node has replanned the called workflows of all branches, after a fork was resolved.</summary>
    public bool HasReplannedBranches { get; set; }

    /// <summary>The workers that existed when this node last tried the method. A blocked run is retried early when they change.</summary>
    public PoolDirectory? WorkersAtLastTry { get; set; }

    /// <summary>The node and worker group that received the last attempt. A worker there may still have the run cached.</summary>
    public (NodeId Executor, long Group)? LastSentTo { get; set; }

    /// <summary>
    /// The workflows in the tree whose tasks are blocked until this node has a term, or until the method has received a cancellation.
    /// </summary>
    public SortedSet<WorkflowId> BlockedWorkflows => field ??= [];

    public long HeldBytes => (_chain?.HeldBytes ?? 0) + (_journal?.HeldBytes ?? 0);

    /// <summary>Updates the chain and the journal. Returns true if the cell may give the planner something to do.</summary>
    public bool OnCell(in CellKey key)
    {
        _chain?.OnCell(key);
        _journal?.OnCell(key);
        if (key.Kind == CellKind.ForcedCancel) Invalidate();
        return key.Kind is CellKind.Term or CellKind.JournalEntry or CellKind.CommitMarker or CellKind.Chunk or CellKind.Event
            or CellKind.ForcedCancel or CellKind.Successor or CellKind.Delivery;
    }

    public void OnChildEnded(int step)
    {
        if (_journal?.FindStep(step) is { } call) _journal.Calls?.Touch(call);
    }

    /// <summary>Discards the planner's pending work, because another node may have planned the run in the meantime.</summary>
    public void Invalidate() => _journal?.Calls = null;
}

/// <summary>
/// A decision that the planner has requested: the attempt of the method, the term in which it was claimed, and the request that was sent.
/// </summary>
internal sealed record PendingDecision(AttemptId Attempt, Term Term, DecisionRequest Request);
