using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Writes a claim that <c>ClaimGranter</c> has decided on. It stores which node runs the attempt and with which inputs, and builds the
/// dispatch for that node.
/// </summary>
internal sealed class ClaimWriter(TurnContext turn, CellStore store, RunWriter writes, ReadyTaskPipeline waiting, ClaimTracker claims)
{
    private readonly EffectWriter _effects = new(turn, writes);

    /// <summary>Stores the claim, starts to track it, and builds its dispatch. The task's guard sends the result.</summary>
    public WrittenClaim Write(NextAttempt next, ChosenSlot slot, ClaimRight right, CallArguments arguments)
    {
        var (cells, task, generation, number) = next;
        if (Assertions.Enabled)
        {
            Assertions.Check(cells.Run!.IsReady(task), "a task is claimed only when its dependencies allow it");
            Assertions.Check(
                !cells.IsHeldByPause && !store.System.Pause.IsPaused && store.System.Pause.Pools.PauseOf(cells, task) is null,
                "a paused workflow, pool or handler is not claimed");
            Assertions.Check(!task.IsReplayed || !slot.HasLease, "a workflow method relies on its term, never on a majority lease");
            Assertions.Check(!cells.Run!.MustStop(task), "no attempt starts after its workflow was stopped");
            Assertions.Check(
                cells.StatusOf(task.Index) is not { } prior
                    || (prior.Rank == 0 && prior.Generation == generation && prior.Attempt <= number),
                "a claim never follows an outcome or a later attempt");
        }

        var inputs = StaleInputs.CurrentInputsOf(cells, task);
        var detail = TaskStatusDetail.Empty with { Executor = slot.Source.Executor, ExecutorEpoch = slot.Source.Epoch };
        var status = new TaskStatus(generation, TaskState.Claimed, number, right.Timestamp, turn.Self, detail);
        turn.Outbox.Notify(new TaskClaimed(cells.Id, task.Id, number, slot.Source.Executor, cells.QueueTimeOf(task, turn.Now)));
        var dot = writes.WriteStatus(cells.Id, task.Index, right.Timestamp, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        writes.WriteInputs(attempt, slot.Source.Executor, inputs);
        _effects.OnClaimed(cells, attempt, inputs);
        AttemptTrimmer.OnClaimed(writes, next);
        if (slot.Home is { } home && home != slot.Source.Executor)
            RecordSteal(cells, task, attempt, slot.Source.Executor, home);
        var claim = claims.Track(attempt, status);
        claim.OutcomeObservers = OutcomeObserversOf(next, slot.Source);
        if (Assertions.Enabled) Assertions.Check(cells.StatusOf(task.Index)?.CompareTo(status) == 0, "no status outranks a new claim");
        var dispatch = DispatchBuilder.Build(turn, writes, cells, attempt, slot.Source, arguments) with { CreditsUsed = right.CreditsUsed };
        return new WrittenClaim(claim, dispatch, slot.Source, dot.Seq);
    }

    // Returns the callbacks that report the outcome to the breaker, adaptive limits and learned placement, or null if none applies.
    private Action<AttemptHealth>? OutcomeObserversOf(NextAttempt next, SlotSource slot)
    {
        var (cells, task, _, number) = next;
        var mayHaveBreaker = (task.Scheduling.Breaker ?? waiting.Declared.Find(task)?.Breaker) is not null;
        var observers = mayHaveBreaker ? waiting.Breakers.OnClaimed(waiting.OptionsOf(cells, task), number) : null;
        if (cells.Level < DocumentFormat.FailureHandling) return observers;
        if (task.Scheduling.Limits.Any(static limit => limit.IsAdaptive))
            observers += health => waiting.LimitGate.OnEnded(new TaskRef(cells.Id, task.Index), health);
        if (task.Scheduling.Placement.Strategy != Strategy.Learned) return observers;
        var claimedTicks = turn.Now.Ticks;
        return observers + (health => waiting.Offers.Find(slot)?.Costs.Learn(task.Tool, health, turn.Now.Since(claimedTicks)));
    }

    // A task counts as stolen if it runs on a node other than its home, the node that its affinity key prefers.
    private void RecordSteal(WorkflowCells cells, TaskDefinition task, AttemptId attempt, NodeId executor, NodeId home)
    {
        turn.Outbox.Notify(new TaskStolen(cells.Id, task.Id, attempt.Attempt, executor, home));
        var key = CellPayloads.AttemptEndKey(task.Index, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.Stolen, key) is null)
            writes.Write(new CellKey(cells.Id, CellKind.Stolen, key), StolenAttemptCell.Encode(home));
    }
}

/// <summary>A stored claim whose dispatch hasn't been sent. <c>Sequence</c> is the number of the write that stored it.</summary>
internal readonly record struct WrittenClaim(TrackedClaim Claim, Dispatch Dispatch, SlotSource Slot, ulong Sequence);
