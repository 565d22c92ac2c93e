using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Grants attempts. Every ready task goes into the queue first; when its turn comes there is a slot in hand that it may use, and only then
/// it is settled who runs it.
/// </summary>
internal sealed class ClaimGrants(ReplicaState state, ReadyQueue queue, CreditBook credits, ClaimBook claims, MajorityClaims majority, TaskEnds ends)
{
    private ReadyTask? _turn;

    /// <summary>
    /// Takes the first waiting task for which there is a slot in hand out of the queue: it is its turn until the next call. Null when
    /// there is none.
    /// </summary>
    public ReadyTask? NextTurn() => _turn = queue.Count == 0 ? null : queue.TakeNext(credits.HasFor);

    /// <summary>Claims the attempt and dispatches it if it is the task's turn, else has it wait; one whose arguments cannot be made fails.</summary>
    public void Claim(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber)
    {
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority)
        {
            ClaimWithMost(cells, task, generation, attemptNumber);
            return;
        }

        if (!TakeTurn(cells, task)) return;
        var given = StaleInputs.Winners(cells, task);
        if (!TryResolve(cells, task, generation, attemptNumber, given, out var arguments)) return;
        var slot = SlotFor(cells, task, attemptNumber);
        var used = credits.TryUse(slot);
        Grant(cells, task, new Order(generation, attemptNumber, slot, state.Clock.Tick(state.Now), used, arguments!, given));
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
        if (!TakeTurn(cells, task) || !TryResolve(cells, task, generation, attemptNumber, StaleInputs.Winners(cells, task), out _)) return;
        var slot = SlotFor(cells, task, attemptNumber);
        if (credits.TryHold(slot)) majority.Ask(cells, task.Index, generation, attemptNumber, slot);
    }

    private bool TakeTurn(WorkflowCells cells, TaskDefinition task)
    {
        var isTurn = _turn is { } turn && turn.Workflow == cells.Id && turn.Task == task.Index;
        if (isTurn) _turn = null;
        else queue.Enter(cells.Id, task.Index, task.Need);
        return isTurn;
    }

    private void GrantWon(WorkflowCells cells, TaskDefinition task, MajorityClaim won)
    {
        // What it is given is settled now, and not when the votes were asked for.
        var given = StaleInputs.Winners(cells, task);
        if (TryResolve(cells, task, won.Generation, won.Number, given, out var arguments))
            Grant(cells, task, new Order(won.Generation, won.Number, won.Slot, new HlcTimestamp(won.Attempt.Token), 0, arguments!, given));
        else
            credits.Unhold(won.Slot);
    }

    private SlotSource SlotFor(WorkflowCells cells, TaskDefinition task, int attemptNumber)
    {
        var hash = StableHash.Of(StableHash.Of(cells.Id.Place, cells.Id.Content), (ulong)task.Index, (ulong)attemptNumber >> 1);
        return credits.Choose(hash, task.Need);
    }

    private void Grant(WorkflowCells cells, TaskDefinition task, Order order)
    {
        var detail = TaskStatusDetail.Empty with { Executor = order.Slot.Executor, ExecutorEpoch = order.Slot.Epoch };
        var status = new TaskStatus(order.Generation, TaskState.Claimed, order.Attempt, order.Timestamp, state.Self, detail);
        state.Outbox.Notify(new TaskClaimed(cells.Id, task.Id, order.Attempt, order.Slot.Executor, cells.WaitOf(task, state.Now)));
        var dot = state.WriteStatus(cells.Id, task.Index, order.Timestamp, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        RecordInputs(attempt, order.Slot.Executor, order.Given);
        var claim = claims.Watch(attempt, status);
        var dispatch = Dispatches.Of(state, cells, attempt, order.Slot, order.Arguments) with { CreditsUsed = order.CreditsUsed };
        if (claim.Ballot is not null)
        {
            majority.Dispatch(order.Slot, dispatch with { LeaseUntilUnixMs = MajorityTiming.UntilMs(attempt.Token, state.Settings.Lease) }, dot.Seq);
            return;
        }

        claim.Dispatch = dispatch;
        state.Send(order.Slot.Executor, dispatch);
    }

    // What an attempt was given, in the batch of its claim.
    private void RecordInputs(AttemptId attempt, NodeId executor, IReadOnlyList<TaskInput> given)
    {
        if (given.Count == 0) return;
        var key = RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);
        state.Write(new CellKey(attempt.Workflow, CellKind.Inputs, key), RunPayloads.Encode(new InputsValue(executor, given)));
    }

    private bool TryResolve(WorkflowCells cells, TaskDefinition task, int generation, int attemptNumber, IReadOnlyList<TaskInput> given, out byte[]? arguments)
    {
        if (ArgumentResolver.TryResolve(task, RunValues.Of(cells), out var resolved, out var failure))
        {
            arguments = CanonicalJson.Write(resolved);
            return true;
        }

        arguments = null;
        RecordInputs(new AttemptId(cells.Id, task.Index, generation, attemptNumber, 0), NodeId.None, given);
        ends.Fail(cells.Id, task.Index, new TaskStatus(generation, TaskState.Pending, attemptNumber, default, NodeId.None, TaskStatusDetail.Empty), failure.Code, failure.Message);
        return false;
    }

    // CreditsUsed is 0 where the credit is set aside until the dispatch leaves.
    private readonly record struct Order(
        int Generation, int Attempt, SlotSource Slot, HlcTimestamp Timestamp, long CreditsUsed, byte[] Arguments, IReadOnlyList<TaskInput> Given);
}
