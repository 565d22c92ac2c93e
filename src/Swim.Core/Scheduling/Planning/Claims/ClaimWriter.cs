using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Queue;
using Swim.Core.Planning.Sagas;
using Swim.Core.Planning.WorkStealing;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Carries out a claim that <c>ClaimGranter</c> has decided on. It stores which node runs the attempt and with which inputs, and sends that
/// node the dispatch as soon as the claim is durable enough for the task.
/// </summary>
internal sealed class ClaimWriter(
    TurnContext turn, CellStore store, RunWriter writes, ReadyTaskPipeline waiting, ClaimTracker claims, MajorityClaimCoordinator majority)
{
    private readonly EffectWriter _effects = new(turn, writes);

    /// <summary>Stores the claim, starts to track it, and builds its dispatch. The caller must pass the result to <c>Send</c>.</summary>
    public WrittenClaim Write(NextAttempt next, ClaimParameters parameters)
    {
        var (cells, task, generation, number) = next;
        if (Assertions.Enabled)
        {
            Assertions.Check(cells.Run!.IsReady(task), "a task is claimed only when its dependencies allow it");
            Assertions.Check(
                !cells.IsHeldByPause && !store.System.Pause.IsPaused && store.System.Pause.Pools.PauseOf(cells, task) is null,
                "a paused workflow, pool or handler is not claimed");
            Assertions.Check(!cells.Run!.MustStop(task), "no attempt starts after its workflow was stopped");
            Assertions.Check(
                cells.StatusOf(task.Index) is not { } prior
                    || (prior.Rank == 0 && prior.Generation == generation && prior.Attempt <= number),
                "a claim never follows an outcome or a later attempt");
        }

        var inputs = StaleInputs.CurrentInputsOf(cells, task);
        var detail = TaskStatusDetail.Empty with { Executor = parameters.Slot.Executor, ExecutorEpoch = parameters.Slot.Epoch };
        var status = new TaskStatus(generation, TaskState.Claimed, number, parameters.Timestamp, turn.Self, detail);
        turn.Outbox.Notify(new TaskClaimed(cells.Id, task.Id, number, parameters.Slot.Executor, cells.QueueTimeOf(task, turn.Now)));
        var dot = writes.WriteStatus(cells.Id, task.Index, parameters.Timestamp, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        writes.WriteInputs(attempt, parameters.Slot.Executor, inputs);
        _effects.OnClaimed(cells, attempt, inputs);
        if (parameters.Home is { } home && home != parameters.Slot.Executor)
            RecordSteal(cells, task, attempt, parameters.Slot.Executor, home);
        var claim = claims.Track(attempt, status);
        claim.OutcomeObservers = OutcomeObserversOf(next, parameters.Slot);
        if (Assertions.Enabled) Assertions.Check(cells.StatusOf(task.Index)?.CompareTo(status) == 0, "no status outranks a new claim");
        var dispatch = DispatchBuilder.Build(turn, cells, attempt, parameters.Slot, parameters.Arguments) with
        {
            CreditsUsed = parameters.CreditsUsed,
        };
        return new WrittenClaim(claim, dispatch, parameters.Slot, dot.Seq);
    }

    /// <summary>
    /// Sends the dispatch. Most tasks wait only for this node's log. A step of a workflow method that must not be overlooked or repeated
    /// waits for the journal's quorum, and a <c>majority</c> task waits until most of its voters have stored the claim.
    /// </summary>
    public void Send(NextAttempt next, WrittenClaim written)
    {
        var (claim, dispatch, slot, sequence) = written;
        claims.Large.Add(claim, next.Cells);
        if (QuorumClaims.NeedsQuorum(next.Cells, next.Task))
        {
            claims.Quorum.DispatchWhenCommitted(next.Cells, claim, dispatch, slot);
        }
        else if (claim.Ballot is not null)
        {
            var deadlineMs = MajorityTiming.ExecutorDeadlineMs(dispatch.Attempt.Token, turn.Settings.Lease);
            majority.DispatchWhenDurable(slot, dispatch with { LeaseUntilUnixMs = deadlineMs }, sequence);
        }
        else
        {
            if (Assertions.Enabled)
                Assertions.Check(!next.NeedsVotes, "a majority task is not dispatched before most owners have its claim");
            claim.Dispatch = dispatch;
            turn.Send(slot.Executor, dispatch);
        }
    }

    // Returns the callbacks that report the outcome to the breaker, adaptive limits and learned placement, or null if none applies.
    private Action<AttemptHealth>? OutcomeObserversOf(NextAttempt next, SlotSource slot)
    {
        var (cells, task, _, number) = next;
        var mayHaveBreaker = (task.Scheduling.Breaker ?? waiting.Declared.Find(task)?.Breaker) is not null;
        var observers = mayHaveBreaker ? waiting.Breakers.OnClaimed(waiting.OptionsOf(cells, task), number) : null;
        if (cells.Level < LanguageLevel.OfFailures) return observers;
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

/// <summary>The slot, fencing token and arguments that the planner has chosen for an attempt.</summary>
/// <param name="Slot">The executor and worker group that will run the attempt.</param>
/// <param name="Home">The task's preferred node at the time that the slot was chosen, if it has one.</param>
/// <param name="Timestamp">The timestamp of the claim, which is the attempt's fencing token.</param>
/// <param name="CreditsUsed">The credits spent on this executor so far, or 0 if the credit is reserved until the dispatch is sent.</param>
/// <param name="Arguments">The resolved arguments of the attempt.</param>
internal readonly record struct ClaimParameters(
    SlotSource Slot, NodeId? Home, HlcTimestamp Timestamp, long CreditsUsed, CallArguments Arguments);

/// <summary>A stored claim whose dispatch hasn't been sent. <c>Sequence</c> is the number of the write that stored it.</summary>
internal readonly record struct WrittenClaim(TrackedClaim Claim, Dispatch Dispatch, SlotSource Slot, ulong Sequence);
