using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Credits;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Grants attempts. Every ready task goes into the queue first; when its turn comes there is a slot in hand that it may use, and only then
/// it is settled who runs it.
/// </summary>
internal sealed class ClaimGrants(
    ReplicaCall call, RunWriter writes, WaitingRoom waiting, ClaimBook claims, MajorityClaims majority, TaskEnds ends)
{
    private static readonly TimeSpan MemoryPause = TimeSpan.FromSeconds(5);

    private Turn? _turn;

    /// <summary>
    /// The next task to look at: one whose retry is due or whose limits have news, or else the first in the queue for which there is a
    /// slot in hand. It is the turn of the latter until the next call. Null when there is none.
    /// </summary>
    public TaskRef? NextTurn()
    {
        EndTurn();
        return waiting.Retries.TakeDue() ?? waiting.Gates.TakeMoved() ?? (_turn = waiting.Queue.TakeNext(waiting.Credits))?.Task;
    }

    /// <summary>It is nobody's turn.</summary>
    public void EndTurn() => _turn = null;

    /// <summary>The task is looked at again after that time, and holds nothing meanwhile.</summary>
    public void Pause(WorkflowCells cells, TaskDefinition task, TimeSpan time)
    {
        waiting.Leave(new TaskRef(cells.Id, task.Index));
        waiting.Retries.Add(new TaskRef(cells.Id, task.Index), time);
    }

    /// <summary>
    /// True while the task's workflow is paused, or an owner's memory is full. It holds nothing meanwhile, and is looked at again.
    /// </summary>
    public bool HoldsBack(WorkflowCells cells, TaskDefinition task)
    {
        if (writes.Memory.WhyWait(cells.Bucket) is not null && !cells.CleansUp(task))
        {
            majority.Forget(cells.Id, task.Index);
            Pause(cells, task, MemoryPause);
            return true;
        }

        if (!cells.IsPaused || (cells.Lineage is not null && InjectedBugs.Is(Mutant.ChildrenIgnorePause))) return false;
        waiting.Leave(new TaskRef(cells.Id, task.Index));
        majority.Forget(cells.Id, task.Index);
        cells.Root!.Run!.Memory.Paused.Add(cells.Id);
        return true;
    }

    /// <summary>Claims the attempt and dispatches it if it is the task's turn, else has it wait; one whose arguments cannot be made fails.</summary>
    public void Claim(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber)
    {
        if (HoldsBack(cells, task) || WaitsForLarge(cells, task)) return;
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority)
        {
            ClaimWithMost(cells, task, generation, attemptNumber);
            return;
        }

        if (TakeTurn(cells, task, generation, attemptNumber) is not var (slot, home)) return;
        var given = StaleInputs.Winners(cells, task);
        if (!TryResolve(cells, task, generation, attemptNumber, out var arguments) || WaitsForLarge(cells, task)) return;
        var used = waiting.Credits.TryUse(slot);
        Grant(cells, task, new Order(generation, attemptNumber, slot, writes.Tick(), used, arguments, given), home);
    }

    // Asked again once the arguments are made: only then is the size of a workflow's first task known.
    private bool WaitsForLarge(WorkflowCells cells, TaskDefinition task)
    {
        if (!claims.Large.IsFullFor(cells) || majority.Find(cells.Id, task.Index) is not null) return false;
        Pause(cells, task, MemoryPause);
        claims.Large.Await(new TaskRef(cells.Id, task.Index));
        return true;
    }

    // First the votes, with a credit set aside; planned anew once they are there.
    private void ClaimWithMost(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber)
    {
        if (majority.TakeWon(cells.Id, task.Index, generation, attemptNumber) is { } won)
        {
            GrantWon(cells, task, won);
            return;
        }

        if (majority.IsUnderWay(cells.Id, task.Index, generation, attemptNumber) || !majority.CanBeWon(cells, task.Index, generation, attemptNumber)) return;
        if (TakeTurn(cells, task, generation, attemptNumber) is not var (slot, home)) return;
        if (!TryResolve(cells, task, generation, attemptNumber, out _) || WaitsForLarge(cells, task)) return;
        if (waiting.Credits.TryHold(slot)) majority.Ask(cells, task.Index, generation, attemptNumber, slot, home);
    }

    // The slot, and the home by which it was chosen, where it is the task's turn; else it waits.
    private (SlotSource Slot, NodeId? Home)? TakeTurn(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber)
    {
        var terms = new TaskTerms(cells, task, call.Now);
        var turn = _turn?.Task == terms.Ref ? _turn : null;
        if (turn is not null) EndTurn();
        if (terms.Failure == FlowCodes.NotHereYet || Generations.LacksKey(cells, task, generation)) Pause(cells, task, Agenda.Patience);
        else if (terms.Failure is null && !waiting.Gates.Lets(cells, terms, generation, attemptNumber)) waiting.Queue.Leave(terms.Ref);
        else if (turn is null) waiting.Queue.Enter(terms);
        else if (terms.Failure is null && turn.Wish is { } wish)
            return (waiting.Credits.Choose(HashOf(cells, task, attemptNumber), wish, turn.Priority), wish.Home);
        else FailUnstarted(cells, task, new AttemptId(cells.Id, task.Index, generation, attemptNumber, 0), terms.Failure ?? NoSlot(task));
        return null;
    }

    private static TaskFailure NoSlot(TaskDefinition task) => new(
        "NO_SLOT",
        $"No slot for {task.Tool} was free within {(long)task.Scheduling.Placement.Wait.TotalMilliseconds} ms: add slots or workers, "
        + "or change 'wait_ms' or 'fallback' in the task's 'placement'.",
        task.Scheduling.Placement.Fallback == Fallback.Retry);

    private void FailUnstarted(WorkflowCells cells, TaskDefinition task, AttemptId attempt, TaskFailure failure)
    {
        claims.Forget(cells.Id, task.Index);
        var end = new AttemptEnded(attempt, new AttemptOutcome(AttemptOutcomeKind.Failed, default, failure, 0, 0));
        if (ends.FailAttempt(NodeId.None, cells, task, end) is { } wait) Pause(cells, task, wait);
    }

    private void GrantWon(WorkflowCells cells, TaskDefinition task, MajorityClaim won)
    {
        // What it is given is settled now, and not when the votes were asked for.
        var given = StaleInputs.Winners(cells, task);
        if (TryResolve(cells, task, won.Generation, won.Number, out var arguments))
            Grant(cells, task, new Order(won.Generation, won.Number, won.Slot, new(won.Attempt.Token), 0, arguments, given), won.Home);
        else
            waiting.Credits.Unhold(won.Slot);
    }

    private static ulong HashOf(WorkflowCells cells, TaskDefinition task, int attemptNumber) =>
        StableHash.Of(StableHash.Of(cells.Id.Place, cells.Id.Content), (ulong)task.Index, (ulong)attemptNumber >> 1);

    private void Grant(WorkflowCells cells, TaskDefinition task, Order order, NodeId? home)
    {
        var detail = TaskStatusDetail.Empty with { Executor = order.Slot.Executor, ExecutorEpoch = order.Slot.Epoch };
        var status = new TaskStatus(order.Generation, TaskState.Claimed, order.Attempt, order.Timestamp, call.Self, detail);
        call.Outbox.Notify(new TaskClaimed(cells.Id, task.Id, order.Attempt, order.Slot.Executor, cells.WaitOf(task, call.Now)));
        var dot = writes.WriteStatus(cells.Id, task.Index, order.Timestamp, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        writes.WriteInputs(attempt, order.Slot.Executor, order.Given);
        if (home is { } other && other != order.Slot.Executor) RecordSteal(cells, task, attempt, order.Slot.Executor, other);
        var claim = claims.Watch(attempt, status);
        claims.Large.Add(claim, cells);
        var dispatch = Dispatches.Of(call, cells, attempt, order.Slot, order.Arguments) with { CreditsUsed = order.CreditsUsed };
        if (claim.Ballot is not null)
        {
            majority.Dispatch(order.Slot, dispatch with { LeaseUntilUnixMs = MajorityTiming.UntilMs(attempt.Token, call.Settings.Lease) }, dot.Seq);
            return;
        }

        claim.Dispatch = dispatch;
        call.Send(order.Slot.Executor, dispatch);
    }

    private void RecordSteal(WorkflowCells cells, TaskDefinition task, AttemptId attempt, NodeId executor, NodeId home)
    {
        call.Outbox.Notify(new TaskStolen(cells.Id, task.Id, attempt.Attempt, executor, home));
        var key = CellPayloads.AttemptEndKey(task.Index, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.Stolen, key) is null) writes.Write(new CellKey(cells.Id, CellKind.Stolen, key), Steals.Encode(home));
    }

    private bool TryResolve(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber, out CallArguments arguments)
    {
        // Its result could not be stored, so it is not to have its effect.
        arguments = writes.Memory.FailureOfWorkflow(cells, WorkflowLimits.ResultBytesMax) is { } full && !cells.CleansUp(task)
            ? new CallArguments([], full)
            : CallArguments.Of(cells, task, generation, attemptNumber);
        if (arguments.Failure is null) cells.Run!.LastArgumentBytes = arguments.Json.Length;
        if (arguments.Failure == FlowCodes.NotHereYet) Pause(cells, task, Agenda.Patience);
        else if (arguments.Failure is { } failure) ends.FailUnclaimed(cells, task, generation, attemptNumber, failure);
        return arguments.Failure is null;
    }

    // CreditsUsed is 0 where the credit is set aside until the dispatch leaves.
    private readonly record struct Order(
        int Generation, int Attempt, SlotSource Slot, HlcTimestamp Timestamp, long CreditsUsed, CallArguments Arguments,
        IReadOnlyList<TaskInput> Given);
}
