using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks the attempts of this node's workers, from their assignment until an owner has stored their outcome. It enforces their time
/// limits, forwards their progress and logs, and adopts the attempts that a worker brings from another node.
/// </summary>
/// <remarks>
/// If a handler doesn't stop in time, an outcome is reported without it. Its eventual result is then a "late result", which an owner
/// requests if a compensation depends on it. A timeout that would be retried waits for the handler instead, and becomes final if the
/// handler doesn't return. A preempted handler that doesn't stop loses only its slot. A worker keeps each attempt until it is released, so
/// that it can report the result to another node if this node crashes.
/// </remarks>
internal sealed class WorkerAttemptTable(OutcomeReporter outcomes, NoteBufferTable notes)
{
    private const string Unconfirmed =
        "The worker hasn't answered the request to stop, so the handler may still be running, or may never have started.";

    private static readonly TaskFailure Cancelled = new(ToolFailureCode.Cancelled, "Stopped on request.", true);

    private readonly Dictionary<AttemptId, WorkerAttempt> _attempts = [];

    /// <summary>The number of attempts. An attempt counts until its outcome is stored.</summary>
    public int Count => _attempts.Count;

    public WorkerAttemptReporter Reports { get; } = new();

    public bool IsRunning(AttemptId id) => FindRunning(id) is not null;

    /// <summary>Counts the running attempts of each pool that has any.</summary>
    public IEnumerable<KeyValuePair<string, int>> CountRunningByPool() =>
        _attempts.Values.Where(static attempt => !attempt.HasEnded).CountBy(static attempt => attempt.Slots.Group.Kind.Pool);

    /// <summary>Assigns a dispatched attempt to a worker.</summary>
    public void Assign(ExecutorContext context, NodeId planner, Dispatch dispatch, WorkerSlots slots)
    {
        if (Assertions.Enabled) Assertions.Check(slots.Idle > 0, "an attempt is assigned only to a worker with an idle slot");
        var timeout = dispatch.Timeout > TimeSpan.Zero ? dispatch.Timeout : slots.Handlers[dispatch.Tool].Timeout;
        if (timeout == TimeSpan.Zero)
            timeout = dispatch.ForWorker!.HasJobDefaults ? JobConventions.DefaultTimeout : WorkflowDefaults.Timeout;
        var token = new AttemptToken(dispatch.Attempt, dispatch.Tool, context.Now.WallMs, timeout);
        var attempt = new WorkerAttempt(token, slots, planner, context.Now) { IsDecision = dispatch.ForWorker!.Decide is not null };
        attempt.Extend(context.Now, timeout);
        attempt.LeaseUntilUnixMs = dispatch.LeaseUntilUnixMs;
        var isLastAttempt = dispatch.ForWorker.IsLastAttempt(attempt.Handler.Attempts);
        attempt.MayBeRetried = isLastAttempt != true && !attempt.IsDecision;
        Attach(attempt, slots);
        slots.Group.Ledger.Preemptibles.Add(dispatch);
        context.Outbox.Add(new AssignToWorker(slots.Worker.Connection, attempt.Token, dispatch, timeout)
        {
            IsLastAttempt = isLastAttempt,
        });
    }

    /// <summary>
    /// Takes over the attempts that a connecting worker brings with it. Their planners decide whether each is still wanted.
    /// </summary>
    public void Adopt(ExecutorContext context, Worker worker, IEnumerable<string> tokens)
    {
        foreach (var text in tokens.Distinct())
        {
            if (!TryAdopt(context, worker, text)) context.Outbox.Add(new ReleaseWorker(worker.Connection, text));
        }

        WorkerAttemptReporter.Send(context, worker.Attempts.Values);
    }

    /// <summary>Handles a worker's message about an attempt. Messages about attempts that the worker doesn't hold have no effect.</summary>
    public void OnInput(ExecutorContext context, Worker worker, AttemptInput input)
    {
        var attempt = worker.Attempts.GetValueOrDefault(input.Token);
        if (input is ResultInput && worker.Abandoned.Count > 0) AbandonedHandlerReporter.OnReturned(context, worker, input.Token);
        if (attempt is null && input is ResultInput) context.Outbox.Add(new ReleaseWorker(worker.Connection, input.Token));
        if (attempt is { ExpectsLateResult: true } && input is ResultInput late)
        {
            attempt.LateResult = late;
            ReportLate(context, attempt);
        }

        if (attempt is not { HasEnded: false }) return;
        if (input is ProgressInput or CheckpointInput) attempt.OnAlive(context.Now);
        switch (input)
        {
            case ProgressInput reported: OnProgress(context, attempt, reported.Progress); break;
            case CheckpointInput reported: notes.GetOrAdd(context, attempt.Id).Checkpoint(reported.Json); break;
            case LogInput reported: notes.GetOrAdd(context, attempt.Id).Log(context.Now, reported.Level, reported.Text); break;
            case ExtendInput reported: attempt.Extend(context.Now, reported.Time); break;
            case BreachInput reported: Stop(context, attempt, AttemptOutcomeKind.Failed, reported.Failure); break;
            case ResultInput reported: OnResult(context, attempt, reported); break;
        }
    }

    /// <summary>Tells the worker to stop an attempt. Returns false if no worker is running it.</summary>
    public bool TryStop(ExecutorContext context, AttemptId id, TaskFailure? reason = null)
    {
        if (FindRunning(id) is not { } attempt) return false;

        // Nothing follows a cancelled attempt, even if it has timed out before.
        if (reason is null) attempt.MayBeRetried = false;
        Stop(context, attempt, AttemptOutcomeKind.Stopped, reason ?? Cancelled);
        return true;
    }

    /// <summary>Excludes a period, such as a debugger's pause, from the time limits of all attempts.</summary>
    public void ExtendLimitsBy(TimeSpan time)
    {
        foreach (var attempt in _attempts.Values) attempt.ExtendLimitsBy(time);
    }

    public void OnKeyNotice(ExecutorContext context, AttemptHasKey notice) =>
        FindRunning(notice.Attempt)?.OnKeyNotice(context.Now, notice.AcceptsLateSuccess);

    public void OnLeases(ExecutorContext context, LeaseExtended extended)
    {
        foreach (var id in extended.Attempts)
        {
            if (FindRunning(id) is not { StopOutcome: null } attempt || attempt.LeaseUntilUnixMs >= extended.UntilUnixMs) continue;
            attempt.LeaseUntilUnixMs = extended.UntilUnixMs;
            context.Outbox.Add(new RenewAtWorker(attempt.Worker.Connection, attempt.Token, extended.UntilUnixMs));
        }
    }

    /// <summary>
    /// Handles an owner's acknowledgment of an outcome. Only now may the worker discard the attempt, because this node could have crashed
    /// with the result.
    /// </summary>
    public void OnAck(ExecutorContext context, AttemptEndedAck ack)
    {
        if (_attempts.GetValueOrDefault(ack.Attempt) is not { HasEnded: true } attempt) return;
        // The late result of a hung worker isn't waited for, because the node kills that worker only once it has no attempts.
        attempt.IsLateResultWanted |= ack.AwaitsHandler && !(attempt.Worker.IsHung && attempt.LateResult is null);
        ReportLate(context, attempt);
        if (CanRelease(context, attempt)) Release(context, attempt);
    }

    /// <summary>Abandons all attempts of a worker that is gone, and reports the running ones as lost or stopped.</summary>
    public void AbandonAll(ExecutorContext context, Worker worker)
    {
        // This text must not change, because `LegacyMessageParser` extracts the worker's ID from it.
        var lost = new TaskFailure(LossPolicy.WorkerLost, $"The worker {worker.Id} was lost.", true);
        foreach (var attempt in worker.Attempts.Values.ToList())
        {
            if (!attempt.HasEnded) Finish(context, attempt, attempt.StopOutcome ?? (AttemptOutcomeKind.Stopped, lost), null);
            Detach(attempt);
        }
    }

    /// <summary>Releases the attempts that are complete, enforces time limits, and sends heartbeats.</summary>
    public void OnTick(ExecutorContext context, bool isHeartbeatDue)
    {
        foreach (var attempt in _attempts.Values.ToList())
        {
            if (CanRelease(context, attempt)) Release(context, attempt);
            // A silent worker may have moved to another node, and will report there.
            if (!attempt.HasEnded && attempt.Worker.IsResponsive) EnforceLimits(context, attempt);
        }

        if (isHeartbeatDue) WorkerAttemptReporter.Send(context, _attempts.Values);
    }

    private static void Stop(ExecutorContext context, WorkerAttempt attempt, AttemptOutcomeKind kind, TaskFailure failure)
    {
        // A preempted attempt continues until its handler returns, so it can still time out or be cancelled.
        if (attempt.StopOutcome is not null && (!attempt.IsPreempted || failure == LossPolicy.Stop)) return;
        attempt.Stop(context.Now, kind, failure);
        context.Outbox.Add(new CancelAtWorker(attempt.Worker.Connection, attempt.Token, failure.Code));
    }

    // Without a stop request from this node, the worker has stopped the attempt itself, at shutdown or because its lease has ended. After a
    // timeout, a retry from the same checkpoint would only repeat the same effects and time out again.
    private static (AttemptOutcomeKind Kind, TaskFailure Failure) EndingOfUnfinished(WorkerAttempt attempt, ResultInput result) =>
        attempt.StopOutcome switch
        {
            null => (AttemptOutcomeKind.Stopped, TaskFailure.None),
            (AttemptOutcomeKind.Failed, { Retryable: true } timeout) when !result.HasCheckpointAdvanced =>
                (AttemptOutcomeKind.Failed, new TaskFailure(
                    timeout.Code, $"{timeout.Message} The handler returned without saving a new checkpoint, so it isn't retried.", false)),
            { } requested => requested,
        };

    private static (AttemptOutcomeKind Kind, TaskFailure Failure) EndingOfOverdue(WorkerAttempt attempt)
    {
        var (kind, failure) = attempt.StopOutcome!.Value;
        if (kind != AttemptOutcomeKind.Failed || !failure.Retryable) return (kind, failure);
        if (!attempt.DelaysRetry) return (kind, failure with { Message = $"{failure.Message} {Unconfirmed}" });
        var message = $"{failure.Message} The handler is still running {WorkerTiming.KeyGrace.Minutes} minutes later, so it isn't retried.";
        return (kind, new TaskFailure(failure.Code, message, false));
    }

    private static void FreeSlot(ExecutorContext context, WorkerAttempt attempt)
    {
        if (!attempt.HasSlot) return;
        attempt.HasSlot = false;
        attempt.Slots.Group.Ledger.Preemptibles.Remove(attempt.Id);
        attempt.Slots.Group.Update(attempt.Slots, -1);
        attempt.Slots.Group.Grant(context);
    }

    private WorkerAttempt? FindRunning(AttemptId id) => _attempts.GetValueOrDefault(id) is { HasEnded: false } attempt ? attempt : null;

    private bool CanRelease(ExecutorContext context, WorkerAttempt attempt) =>
        attempt.HasEnded && !outcomes.Has(attempt.Id) && !attempt.WaitsForHandler(context.Now);

    private void Release(ExecutorContext context, WorkerAttempt attempt)
    {
        Detach(attempt);
        if (!attempt.Worker.Abandoned.ContainsKey(attempt.Token))
            context.Outbox.Add(new ReleaseWorker(attempt.Worker.Connection, attempt.Token));
    }

    // A late outcome names no planner, so it is dropped eventually if no owner accepts it, as after a downgrade.
    private void ReportLate(ExecutorContext context, WorkerAttempt attempt)
    {
        if (attempt is not { IsLateResultWanted: true, LateResult: { } result }) return;
        (attempt.ExpectsLateResult, attempt.LateResult) = (false, null);
        var outcome = new AttemptOutcome(result.Kind, result.Output, result.Failure, attempt.StartedUnixMs, context.Now.WallMs);
        outcomes.AddFromWorker(context, new AttemptEnded(attempt.Id, outcome) { IsFromWorker = true, IsLate = true }, NodeId.None);
    }

    private void EnforceLimits(ExecutorContext context, WorkerAttempt attempt)
    {
        var isOverdue = attempt.IsOverdue(context.Now);
        if (isOverdue && attempt.Worker.IsSupervised) attempt.IsHung = attempt.Worker.IsHung = true;
        if (isOverdue && attempt.IsPreempted) FreeSlot(context, attempt);
        if (isOverdue && !attempt.IsPreempted) AbandonUnlessAwaited(context, attempt);
        else if (attempt.TimeoutAt(context.Now) is { } timeout) Stop(context, attempt, AttemptOutcomeKind.Failed, timeout);
        else if (attempt is { LeaseUntilUnixMs: > 0, DelaysRetry: false } && context.Now.WallMs >= attempt.LeaseUntilUnixMs)
            TryStop(context, attempt.Id);
    }

    // Reporting an outcome may release the attempt's concurrency key or start a retry. The handler then gets more time to stop.
    private void AbandonUnlessAwaited(ExecutorContext context, WorkerAttempt attempt)
    {
        AbandonedHandlerReporter.OnOverdue(context, attempt);
        if (attempt.KeepsKey(context.Now) || (attempt.DelaysRetry && !attempt.IsGivenUp(context.Now))) return;
        Finish(context, attempt, EndingOfOverdue(attempt), null);
    }

    private bool TryAdopt(ExecutorContext context, Worker worker, string text)
    {
        if (AttemptToken.Decode(text) is not { } token) return false;
        if (worker.Slots.Find(slots => slots.Handlers.ContainsKey(token.Tool)) is not { } slots) return false;
        var attempt = _attempts.GetValueOrDefault(token.Attempt);
        if (attempt is not null && (attempt.Worker.Id != worker.Id || attempt.Token != text)) return false;

        // The attempt comes either from another node or from this worker's previous connection. In the first case, this node may have
        // reported it as lost earlier, and that outcome is withdrawn.
        if (attempt is null) outcomes.Withdraw(token.Attempt);
        else Detach(attempt);
        attempt ??= new WorkerAttempt(token, slots, NodeId.None, context.Now);
        attempt.OnReconnected(context.Now);
        Attach(attempt, slots);
        if (attempt.StopOutcome is { } stopOutcome)
            context.Outbox.Add(new CancelAtWorker(worker.Connection, text, stopOutcome.Failure.Code));
        if (!attempt.HasEnded) EnforceLimits(context, attempt);
        return true;
    }

    private void OnProgress(ExecutorContext context, WorkerAttempt attempt, TaskProgress progress)
    {
        attempt.Progress = new TaskProgress(
            Math.Clamp(progress.Millionths, 0, TaskProgress.Whole), CellPayloads.Clip(progress.Message, TaskProgress.MessageBytesMax));
        Reports.OnProgress(context, attempt);
    }

    // A finished handler's success counts even after a stop request, because its effect has happened. There are two exceptions. The first
    // is a stop with a failure that can't be retried, as after a `BreachInput`. The second is a success after the grace period, while the
    // outcome is delayed only to keep the concurrency key. Unless the planner accepts it, that success is too late, as it would be without
    // a key.
    private void OnResult(ExecutorContext context, WorkerAttempt attempt, ResultInput result)
    {
        if (result is { IsUnfinished: true, Kind: AttemptOutcomeKind.Succeeded })
        {
            Finish(context, attempt, EndingOfUnfinished(attempt, result), result);
            return;
        }

        // A handler that was never called isn't to blame for a timeout.
        if (result.IsNotStarted && attempt.StopOutcome is null or (AttemptOutcomeKind.Failed, { Retryable: true }))
        {
            Finish(context, attempt, (AttemptOutcomeKind.Stopped, LossPolicy.HandBack), result);
            return;
        }

        var reported = (result.Kind, result.Failure);
        var successCounts = result.Kind == AttemptOutcomeKind.Succeeded && attempt.StopOutcome is not { Failure.Retryable: false }
            && (attempt.AcceptsLateSuccess || attempt.DelaysRetry || !(attempt.IsOverdue(context.Now) && attempt.KeepsKey(context.Now)));
        Finish(context, attempt, successCounts ? reported : attempt.StopOutcome ?? reported, result);
    }

    // `result` is the handler's own result, or null if the attempt is abandoned without one.
    private void Finish(
        ExecutorContext context, WorkerAttempt attempt, (AttemptOutcomeKind Kind, TaskFailure Failure) ending, ResultInput? result)
    {
        if (Assertions.Enabled) Assertions.Check(!attempt.HasEnded, "an attempt finishes only once");
        attempt.HasEnded = true;
        attempt.LateResult = result?.Kind == AttemptOutcomeKind.Succeeded && ending.Kind != AttemptOutcomeKind.Succeeded ? result : null;
        attempt.ExpectsLateResult = result is null || attempt.LateResult is not null;

        // An unfinished result accompanies the failure or stop, so that a rollback knows of it before it compensates earlier tasks.
        var output = ending.Kind == AttemptOutcomeKind.Succeeded || attempt.LateResult is { IsUnfinished: true } ? result!.Output : default;
        var outcome = new AttemptOutcome(ending.Kind, output, ending.Failure, attempt.StartedUnixMs, context.Now.WallMs);
        var end = new AttemptEnded(attempt.Id, outcome)
        {
            Notes = notes.Take(attempt.Id)?.Unacknowledged,
            IsFromWorker = result is not null,
            HandlerAttempts = attempt.Handler.Attempts,
            LostWorker = ending is (AttemptOutcomeKind.Stopped, { Code: LossPolicy.WorkerLost }) ? attempt.Worker.Id : "",
        };
        var notice = new WorkerAttemptEnded(ending.Kind, ending.Failure.IsSnooze, attempt.DurationAt(context.Now));
        outcomes.AddFromWorker(context, end, attempt.Planner, notice);
        attempt.Slots.Breaker?.OnEnded(context.Now, attempt.BreakerEra, AttemptHealths.Of(outcome));
        attempt.Slots.Group.ApplyBreakerState(context, attempt.Slots);
        FreeSlot(context, attempt);
    }

    private void Attach(WorkerAttempt attempt, WorkerSlots slots)
    {
        (attempt.Slots, attempt.BreakerEra) = (slots, slots.Breaker?.Era ?? 0);
        _attempts[attempt.Id] = slots.Worker.Attempts[attempt.Token] = attempt;
        if (attempt.HasSlot) slots.Group.Update(slots, 1);
    }

    private void Detach(WorkerAttempt attempt)
    {
        _attempts.Remove(attempt.Id);
        attempt.Worker.Attempts.Remove(attempt.Token);
        attempt.Slots.Group.Ledger.Preemptibles.Remove(attempt.Id);
        if (attempt.HasSlot) attempt.Slots.Group.Update(attempt.Slots, -1);
    }
}
