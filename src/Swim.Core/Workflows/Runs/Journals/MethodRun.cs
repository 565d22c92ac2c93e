using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Journals;

/// <summary>What is derived for the run of a workflow method. Each part is made when somebody asks, since lists need none of them.</summary>
internal sealed class MethodRun(WorkflowCells root, TaskDefinition task)
{
    private EntryChain? _chain;
    private Journal? _journal;

    public TaskDefinition Task => task;

    public EntryChain Chain => (_chain ??= new EntryChain(root)).Refresh();

    public Journal Journal => _journal = (_journal ?? new Journal(root, task.Index)).Refresh(Chain);

    /// <summary>The journal, or null if nobody has needed it here yet.</summary>
    public Journal? JournalIfRead => _journal is null ? null : Journal;

    /// <summary>Why the run is blocked, or null. A failed decision counts until its next attempt begins.</summary>
    public TaskFailure? Block => root.StatusOf(task.Index) switch
    {
        _ when root.IsHaltedByFork => Forks.BlockOf(root),
        { State: TaskState.RetryWait, Detail.Failure: { Code.Length: > 0 } failure } => failure,
        _ => null,
    };

    /// <summary>True if its own history has forked. That takes two terms, so most runs need not be read to tell.</summary>
    public bool HasForked => (_chain is not null || root.OfKind(CellKind.FirmEntry).Skip(1).Any()) && Chain.HasForked;

    /// <summary>True from a retry by hand until the journal has answered it.</summary>
    public bool IsRetryPending => root.Generation > 0 && root.Generation > Journal.Generation && !HasTaskEnded;

    /// <summary>After a fork, this can be true while the journal has no end.</summary>
    public bool HasTaskEnded => root.Run![task.Index].IsTerminal();

    /// <summary>True once the method can receive nothing more. Its steps may still be stopping or compensating.</summary>
    public bool HasFinished => HasTaskEnded || (Journal.End is not null && !IsRetryPending);

    /// <summary>True if the method has finished, but this node lacks the decision in which it did.</summary>
    public bool LacksEnd => HasTaskEnded && Journal.End is null && !root.Root!.HasFork
        && (Journal.IsBehind || Journal.Decisions.Count > 0 || root.Run![task.Index] == TaskState.Succeeded);

    /// <summary>How far this node is with the successor, as the planner. It is null until the method continues.</summary>
    public Handover? Handover { get; set; }

    /// <summary>True from a cancel or the run's timeout until the method has been told of it.</summary>
    public bool IsCancelPending => root.Phase != WorkflowPhase.Active && Journal is { IsCancelled: false, End: null } && !HasTaskEnded;

    /// <summary>The decision that this node has asked for last, as the planner. It is null once that can no longer be stored.</summary>
    public AskedDecision? Asked { get; set; }

    /// <summary>The generation of the task in which this node has last stored a decision.</summary>
    public int? DecidedIn { get; set; }

    /// <summary>The generation in which this node has found the run blocked, or about to continue, while a cancel was pending.</summary>
    public int? CancelOvertakesIn { get; set; }

    /// <summary>True once this node has had the called workflows of all branches looked at, after a fork was settled.</summary>
    public bool HasWokenBranches { get; set; }

    /// <summary>The workers that there were when this node last tried the method.</summary>
    public PoolDirectory? TriedWith { get; set; }

    /// <summary>Where this node has sent the last attempt. A worker there may have the run in memory.</summary>
    public (NodeId Executor, long Group)? LastSentTo { get; set; }

    /// <summary>The workflows of the tree whose tasks wait until this node has a term, or the method knows of a cancel.</summary>
    public SortedSet<WorkflowId> Held => field ??= [];

    public long HeldBytes => (_chain?.HeldBytes ?? 0) + (_journal?.HeldBytes ?? 0);

    /// <summary>Returns true for a cell that may give the planner something to do.</summary>
    public bool OnCell(in CellKey key)
    {
        _chain?.OnCell(key);
        _journal?.OnCell(key);
        if (key.Kind == CellKind.ForcedCancel) Invalidate();
        return key.Kind is CellKind.Term or CellKind.JournalEntry or CellKind.FirmEntry or CellKind.Chunk or CellKind.Event
            or CellKind.ForcedCancel or CellKind.Successor;
    }

    public void OnChildEnded(int step)
    {
        if (_journal?.FindStep(step) is { } call) _journal.Work?.Touch(call);
    }

    /// <summary>Another node may have planned meanwhile.</summary>
    public void Invalidate() => _journal?.Work = null;
}

/// <summary>An attempt of a workflow method, the term in which it was claimed, and what it was told.</summary>
internal sealed record AskedDecision(AttemptId Attempt, Term Term, DecisionRequest Request);
