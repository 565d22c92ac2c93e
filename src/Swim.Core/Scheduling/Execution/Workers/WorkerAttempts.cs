using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Execution.Workers;

/// <summary>
/// Tracks the attempts of this node's workers, from their assignment until an owner has stored their outcome. It enforces their time
/// limits, forwards their progress and logs, and adopts the attempts that a worker brings from another node.
/// </summary>
internal sealed class WorkerAttempts(EndReports ends, NoteBook notes)
{
    private static readonly TaskFailure Cancelled = new(ToolFailureCode.Cancelled, "Stopped on request.", true);

    private readonly Dictionary<AttemptId, WorkerAttempt> _attempts = [];

    /// <summary>The number of attempts. An attempt counts until its outcome is stored.</summary>
    public int Count => _attempts.Count;

    public HeldReports Reports { get; } = new();

    public bool Runs(AttemptId id) => Running(id) is not null;

    /// <summary>Assigns a dispatched attempt to a worker.</summary>
    public void Assign(ExecutorCall call, NodeId planner, Dispatch dispatch, WorkerSlots slots)
    {
        if (Assertions.Enabled) Assertions.Check(slots.Idle > 0, "an attempt is assigned only to a worker with an idle slot");
        var timeout = dispatch.Timeout > TimeSpan.Zero ? dispatch.Timeout : slots.Handlers[dispatch.Tool].Timeout;
        if (timeout == TimeSpan.Zero) timeout = WorkflowDefaults.Timeout;
        var attempt =
            new WorkerAttempt(new AttemptToken(dispatch.Attempt, dispatch.Tool, call.Now.WallMs, timeout), slots, planner, call.Now);
        attempt.Extend(call.Now, timeout);
        attempt.LeaseUntilUnixMs = dispatch.LeaseUntilUnixMs;
        Seat(attempt, slots);
        slots.Group.Ledger.Preemptibles.Add(dispatch);
        call.Outbox.Add(new AssignToWorker(slots.Worker.Connection, attempt.Token, dispatch, timeout)
        {
            IsLastAttempt = dispatch.ForWorker!.IsLastAttempt(attempt.Handler.Attempts),
        });
    }

    /// <summary>
    /// Takes over the attempts that a connecting worker brings with it. Their planners decide whether each is still wanted.
    /// </summary>
    public void Adopt(ExecutorCall call, Worker worker, IEnumerable<string> tokens)
    {
        foreach (var text in tokens.Distinct())
        {
            if (!TryAdopt(call, worker, text)) call.Outbox.Add(new ReleaseWorker(worker.Connection, text));
        }

        HeldReports.Send(call, worker.Attempts.Values);
    }

    /// <summary>Handles a worker's message about an attempt. Messages about attempts that the worker doesn't hold have no effect.</summary>
    public void OnInput(ExecutorCall call, Worker worker, AttemptInput input)
    {
        var attempt = worker.Attempts.GetValueOrDefault(input.Token);
        if (attempt is null && input is ResultInput) call.Outbox.Add(new ReleaseWorker(worker.Connection, input.Token));
        if (attempt is { HasMoreToSay: true } && input is ResultInput late)
        {
            attempt.LateResult = late;
            ReportLate(call, attempt);
        }

        if (attempt is not { HasEnded: false }) return;
        if (input is ProgressInput or CheckpointInput) attempt.OnAlive(call.Now);
        switch (input)
        {
            case ProgressInput said: OnProgress(call, attempt, said.Progress); break;
            case CheckpointInput said: notes.Of(call, attempt.Id).Checkpoint(said.Json); break;
            case LogInput said: notes.Of(call, attempt.Id).Log(call.Now, said.Level, said.Text); break;
            case ExtendInput said: attempt.Extend(call.Now, said.Time); break;
            case BreachInput said: Stop(call, attempt, AttemptOutcomeKind.Failed, said.Failure); break;
            case ResultInput said: OnResult(call, attempt, said); break;
        }
    }

    /// <summary>Tells the worker to stop an attempt. Returns false if no worker is running it.</summary>
    public bool TryStop(ExecutorCall call, AttemptId id, TaskFailure? why = null)
    {
        if (Running(id) is not { } attempt) return false;
        Stop(call, attempt, AttemptOutcomeKind.Stopped, why ?? Cancelled);
        return true;
    }

    /// <summary>Excludes a period, such as a debugger's pause, from the time limits of all attempts.</summary>
    public void Excuse(TimeSpan time)
    {
        foreach (var attempt in _attempts.Values) attempt.Excuse(time);
    }

    public void OnKey(ExecutorCall call, AttemptHasKey notice) => Running(notice.Attempt)?.OnKey(call.Now, notice.AcceptsLateSuccess);

    public void OnLeases(ExecutorCall call, LeaseExtended extended)
    {
        foreach (var id in extended.Attempts)
        {
            if (Running(id) is not { Verdict: null } attempt || attempt.LeaseUntilUnixMs >= extended.UntilUnixMs) continue;
            attempt.LeaseUntilUnixMs = extended.UntilUnixMs;
            call.Outbox.Add(new RenewAtWorker(attempt.Worker.Connection, attempt.Token, extended.UntilUnixMs));
        }
    }

    /// <summary>
    /// Handles an owner's acknowledgment of an outcome. Only now may the worker discard the attempt, because this node could have crashed
    /// with the result.
    /// </summary>
    public void OnAck(ExecutorCall call, AttemptEndedAck ack)
    {
        if (_attempts.GetValueOrDefault(ack.Attempt) is not { HasEnded: true } attempt) return;
        // A supervised worker that hangs is killed once it has no attempts.
        attempt.IsAwaited |= ack.AwaitsHandler && !(attempt.Worker.Hangs && attempt.LateResult is null);
        ReportLate(call, attempt);
        if (IsSettled(call, attempt)) Release(call, attempt);
    }

    /// <summary>Abandons all attempts of a worker that is gone, and reports the running ones as lost or stopped.</summary>
    public void Lose(ExecutorCall call, Worker worker)
    {
        // This text must not change, because the worker's ID is parsed from it (see OldTexts).
        var lost = new TaskFailure(Losses.WorkerLost, $"The worker {worker.Id} was lost.", true);
        foreach (var attempt in worker.Attempts.Values.ToList())
        {
            if (!attempt.HasEnded) End(call, attempt, attempt.Verdict ?? (AttemptOutcomeKind.Stopped, lost), null);
            Unseat(attempt);
        }
    }

    /// <summary>Releases the attempts that are complete, enforces time limits, and sends heartbeats.</summary>
    public void Tend(ExecutorCall call, bool isHeartbeatDue)
    {
        foreach (var attempt in _attempts.Values.ToList())
        {
            if (IsSettled(call, attempt)) Release(call, attempt);
            // A silent worker may have moved to another node, and will report there.
            if (!attempt.HasEnded && attempt.Worker.IsHeard) Judge(call, attempt);
        }

        if (isHeartbeatDue) HeldReports.Send(call, _attempts.Values);
    }

    private static void Stop(ExecutorCall call, WorkerAttempt attempt, AttemptOutcomeKind kind, TaskFailure failure)
    {
        if (attempt.Verdict is not null) return;
        attempt.Stop(call.Now, kind, failure);
        call.Outbox.Add(new CancelAtWorker(attempt.Worker.Connection, attempt.Token, failure.Code));
    }

    private WorkerAttempt? Running(AttemptId id) => _attempts.GetValueOrDefault(id) is { HasEnded: false } attempt ? attempt : null;

    private bool IsSettled(ExecutorCall call, WorkerAttempt attempt) =>
        attempt.HasEnded && !ends.Has(attempt.Id) && !attempt.WaitsForHandler(call.Now);

    private void Release(ExecutorCall call, WorkerAttempt attempt)
    {
        Unseat(attempt);
        call.Outbox.Add(new ReleaseWorker(attempt.Worker.Connection, attempt.Token));
    }

    // A late outcome names no planner, so it is dropped eventually if no owner accepts it, as after a downgrade.
    private void ReportLate(ExecutorCall call, WorkerAttempt attempt)
    {
        if (attempt is not { IsAwaited: true, LateResult: { } result }) return;
        (attempt.HasMoreToSay, attempt.LateResult) = (false, null);
        var outcome = new AttemptOutcome(result.Kind, result.Output, result.Failure, attempt.StartedUnixMs, call.Now.WallMs);
        ends.AddOfWorker(call, new AttemptEnded(attempt.Id, outcome) { IsFromWorker = true, IsLate = true }, NodeId.None);
    }

    private void Judge(ExecutorCall call, WorkerAttempt attempt)
    {
        attempt.Worker.Hangs |= attempt.Worker.IsSupervised && attempt.IsOverdue(call.Now);
        if (attempt.IsOverdue(call.Now) && attempt.KeepsKey(call.Now)) return;
        if (attempt.IsOverdue(call.Now)) End(call, attempt, attempt.Verdict!.Value, null);
        else if (attempt.TimeoutAt(call.Now) is { } timeout) Stop(call, attempt, AttemptOutcomeKind.Failed, timeout);
        else if (attempt.LeaseUntilUnixMs > 0 && call.Now.WallMs >= attempt.LeaseUntilUnixMs) TryStop(call, attempt.Id);
    }

    private bool TryAdopt(ExecutorCall call, Worker worker, string text)
    {
        if (AttemptToken.Decode(text) is not { } token) return false;
        if (worker.Slots.Find(slots => slots.Handlers.ContainsKey(token.Tool)) is not { } slots) return false;
        var attempt = _attempts.GetValueOrDefault(token.Attempt);
        if (attempt is not null && (attempt.Worker.Id != worker.Id || attempt.Token != text)) return false;
        if (attempt is null) ends.Withdraw(token.Attempt);
        else Unseat(attempt);
        attempt ??= new WorkerAttempt(token, slots, NodeId.None, call.Now);
        attempt.OnReturned(call.Now);
        Seat(attempt, slots);
        if (attempt.Verdict is { } verdict) call.Outbox.Add(new CancelAtWorker(worker.Connection, text, verdict.Failure.Code));
        if (!attempt.HasEnded) Judge(call, attempt);
        return true;
    }

    private void OnProgress(ExecutorCall call, WorkerAttempt attempt, TaskProgress progress)
    {
        attempt.Progress = new TaskProgress(
            Math.Clamp(progress.Millionths, 0, TaskProgress.Whole), CellPayloads.Clip(progress.Message, TaskProgress.MessageBytesMax));
        Reports.OnProgress(call, attempt);
    }

    // A success counts even after a stop request, because its effect has happened. Only a stop for a breached limit is final. A success
    // that arrives after the grace period, while the attempt is kept only for its key, is too late, as it would be without a key.
    private void OnResult(ExecutorCall call, WorkerAttempt attempt, ResultInput result)
    {
        var said = (result.Kind, result.Failure);
        var stands = result.Kind == AttemptOutcomeKind.Succeeded && attempt.Verdict is not { Failure.Retryable: false }
            && (attempt.AcceptsLateSuccess || !(attempt.IsOverdue(call.Now) && attempt.KeepsKey(call.Now)));
        End(call, attempt, stands ? said : attempt.Verdict ?? said, result);
    }

    private void End(ExecutorCall call, WorkerAttempt attempt, (AttemptOutcomeKind Kind, TaskFailure Failure) how, ResultInput? result)
    {
        if (Assertions.Enabled) Assertions.Check(!attempt.HasEnded, "an attempt finishes and frees its slot only once");
        attempt.HasEnded = true;
        attempt.LateResult = result?.Kind == AttemptOutcomeKind.Succeeded && how.Kind != AttemptOutcomeKind.Succeeded ? result : null;
        attempt.HasMoreToSay = result is null || attempt.LateResult is not null;
        attempt.Slots.Group.Ledger.Preemptibles.Remove(attempt.Id);
        var output = how.Kind == AttemptOutcomeKind.Succeeded ? result!.Output : default;
        var outcome = new AttemptOutcome(how.Kind, output, how.Failure, attempt.StartedUnixMs, call.Now.WallMs);
        var end = new AttemptEnded(attempt.Id, outcome)
        {
            Notes = notes.Take(attempt.Id)?.Rest,
            IsFromWorker = result is not null,
            HandlerAttempts = attempt.Handler.Attempts,
            LostWorker = how is (AttemptOutcomeKind.Stopped, { Code: Losses.WorkerLost }) ? attempt.Worker.Id : "",
        };
        ends.AddOfWorker(call, end, attempt.Planner);
        attempt.Slots.Breaker?.OnEnded(call.Now, attempt.BreakerEra, AttemptHealths.Of(outcome));
        attempt.Slots.Group.FollowBreaker(call, attempt.Slots);
        attempt.Slots.Group.Update(attempt.Slots, -1);
        attempt.Slots.Group.Grant(call);
    }

    private void Seat(WorkerAttempt attempt, WorkerSlots slots)
    {
        (attempt.Slots, attempt.BreakerEra) = (slots, slots.Breaker?.Era ?? 0);
        _attempts[attempt.Id] = slots.Worker.Attempts[attempt.Token] = attempt;
        if (!attempt.HasEnded) slots.Group.Update(slots, 1);
    }

    private void Unseat(WorkerAttempt attempt)
    {
        _attempts.Remove(attempt.Id);
        attempt.Worker.Attempts.Remove(attempt.Token);
        attempt.Slots.Group.Ledger.Preemptibles.Remove(attempt.Id);
        if (!attempt.HasEnded) attempt.Slots.Group.Update(attempt.Slots, -1);
    }
}
