using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Delivers the messages that workflow methods send to other workflows: signals, requests and submissions. The sender's planner does this
/// with the commands that a client would use, so a message needs no worker and no slot. Design: docs/internals/entities.md.
/// </summary>
/// <remarks>
/// A signal or a request goes through these steps. A submission needs only the first and the last, unless its call ID is rejected.
/// It then stores the new ID in the second step.
/// <list type="number">
/// <item><c>Delivery</c> finds the recipient's newest run, and starts the recipient if the message allows that.</item>
/// <item><c>Address</c> stores that run in a <c>DeliveryRecord</c>, and waits until a quorum of the sender's owners has the record.</item>
/// <item><c>Send</c> sends the signal. If the recipient has continued as a new run, the signal follows it, one run at a time.</item>
/// <item>A request is repeated until it has a reply.</item>
/// <item><c>Finish</c> stores the outcome in the record, from which it becomes an input of the sender's next decision.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>Only a message of a committed decision is sent, and only in an open term of the sender.</item>
/// <item>Every try has the same event ID, and no planner starts at a later run than the one in the record. So exactly one run of the
/// recipient receives the signal.</item>
/// <item>Callbacks only note a reply. Cells are written while the run is planned.</item>
/// </list>
/// </remarks>
internal sealed class MessageCourier(
    TurnContext turn, CellStore store, RunWriter writes, Proposer proposer, ReplanQueue replans, Action<BucketCommand, Action<Reply>> send)
{
    // The commands of clients share the relay, so messages may use only a part of it, and waiting requests only half of that part.
    private const int InFlightMax = 10_000;
    private const int LongPollsMax = InFlightMax / 2;
    private const int DoublingsMax = 7;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReportAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(10);

    // A request holds up its lane until the first response says that it is stored, so that response must come soon.
    private static readonly TimeSpan NoWait = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<WorkflowId, DeliveryQueue> _queues = [];
    private int _inFlight;
    private int _longPolls;
    private long _nextSweepTicks;

    /// <summary>True while a command is in progress that doesn't merely wait for the reply to a stored request.</summary>
    public bool IsSending => _inFlight > _longPolls;

    private bool StoresCalls => store.System.Level.IsActive(ClusterVersion.V7);

    /// <summary>Processes the replies and starts the messages that are due, as far as the turn's budget allows.</summary>
    public void Advance(WorkflowCells run, CallTracker calls)
    {
        if (calls.Undelivered.Count == 0)
        {
            if (_queues.Count > 0) Forget(run.Id);
            return;
        }

        if (run.IsHeldByPause) run.Root!.Run!.Cache.Paused.Add(run.Id);
        if (run.IsHeldByPause || store.System.Pause.IsPaused || proposer.EnsureLeadership(run) is not { } leadership) return;

        // A new term may have replaced the tracker, and the run is then planned again.
        var journal = run.Method!.Journal;
        if (journal.Calls != calls) return;
        var queue = QueueOf(run, calls, leadership.Term);
        StoredDecision? decision = null;
        while (!store.Budget.IsExhausted && calls.Touched.Count == 0)
        {
            store.Budget.Spend(TurnBudget.ItemCost);
            if (queue.TakeDue(turn.Now.Ticks) is { } message) Continue(new Sender(run, calls, queue, message));
            else if (queue.TakeStartable() is { } step) Start(run, calls, queue, journal.FindStep(step)!, ref decision);
            else break;
        }

        if (queue.NextTicks is { } dueTicks) replans.AddAfter(MsUntil(dueTicks), run.Id, ReplanQueue.MessageTimerIndex);
    }

    /// <summary>Releases the state of a run that has no message left, has finished or was deleted.</summary>
    public void Forget(WorkflowId run)
    {
        if (_queues.Remove(run)) replans.Remove(run, ReplanQueue.MessageTimerIndex);
    }

    /// <summary>Releases the state of the runs whose term this node has lost.</summary>
    public void OnTick()
    {
        if (_queues.Count == 0 || turn.Now.Ticks < _nextSweepTicks) return;
        _nextSweepTicks = turn.Now.After(SweepPeriod);
        foreach (var (id, queue) in _queues.ToList())
        {
            if (store.Find(id) is { } run && proposer.OpenTermOf(run) == queue.Term) continue;
            _queues.Remove(id);

            // This node may still be the planner, and must then take a new term.
            replans.AddAfter(0, id, ReplanQueue.MessageTimerIndex);
        }
    }

    private long MsUntil(long ticks) => ticks <= turn.Now.Ticks ? 0 : (ticks - turn.Now.Ticks + Now.TicksPerMs - 1) / Now.TicksPerMs;

    private DeliveryQueue QueueOf(WorkflowCells run, CallTracker calls, Term term)
    {
        var isNew = !_queues.TryGetValue(run.Id, out var queue) || queue.Term != term;
        if (isNew) queue = _queues[run.Id] = new DeliveryQueue(term);
        var journal = run.Method!.Journal;
        foreach (var number in isNew ? calls.Undelivered : calls.ChangedMessages)
        {
            var step = journal.FindStep(number)!;
            queue!.Add(step);

            // The method no longer waits for this reply, so the run must not wait for the current poll either.
            if (step.State != StepState.Open && queue.Find(number) is { IsStored: true } request) queue.Schedule(request, turn.Now.Ticks);
        }

        calls.ChangedMessages.Clear();
        return queue!;
    }

    private void Start(WorkflowCells run, CallTracker calls, DeliveryQueue queue, Step step, ref StoredDecision? decision)
    {
        if (decision?.Decision.Id != step.OpenedBy.Id)
        {
            decision = StoredDecision.Of(run, step.OpenedBy);
            store.Budget.Spend(step.OpenedBy.BodyBytes);
        }

        var message = decision.Decision.Commands[step.CommandIndex].Outgoing!;
        var name = message.StartsWorkflow ? store.ParseDefinition(message.Definition.ToArray())?.Name ?? "" : "";
        var aheadMs = run.Method!.Journal.AheadMs;
        var call = MessageCommands.CallIdOf(run, step, decision, StoresCalls ? decision.AheadMs : aheadMs);
        var submit = MessageCommands.SubmissionOf(run, step, decision, name, call);

        // The recipient of a signal, such as an entity, may serve many senders, so it doesn't take the labels of the first.
        if (submit is not null && !message.HasSignal && writes.PassesLabels)
            submit = submit with { Options = InheritedLabels.AddTo(submit.Options, run) };
        var delivery = new Delivery(run.Submission!.Namespace, message, MessageCommands.SignalOf(run, step, decision), submit, name)
        {
            CorrectedCall = MessageCommands.CallIdOf(run, step, decision, aheadMs),
        };
        var pending = queue.Start(step.Number, delivery);
        if (DeliveryRecord.FindCell(run, step.Key) is { } cell) pending.IsUnconfirmed = delivery.TryResume(DeliveryRecord.Of(cell));
        Continue(new Sender(run, calls, queue, pending));
    }

    private void Continue(Sender sender)
    {
        var (_, calls, queue, message) = sender;
        var (step, delivery, reply) = (sender.Step, message.Delivery, message.Reply);
        message.Reply = null;

        // An outcome that an earlier planner stored may have arrived in the meantime.
        if (!calls.Undelivered.Contains(step.Number))
        {
            queue.Remove(step);
            return;
        }

        var action = reply is null ? DeliveryAction.Continue : delivery.OnReply(reply);
        if (action == DeliveryAction.Retry)
        {
            RetryLater(sender, reply as Refused);
            return;
        }

        if (reply is not null) (message.Failures, message.FailingSinceTicks, step.DeliveryError) = (0, null, null);
        message.IsUnconfirmed |= action == DeliveryAction.Address || (action == DeliveryAction.Reissue && StoresCalls);
        message.IsStored |= action == DeliveryAction.AwaitReply;
        if (message.IsStored) queue.ReleaseLane(step);
        if (action == DeliveryAction.Follow) Write(sender, DeliveryStage.Addressed);

        if (action == DeliveryAction.Finish || delivery.TryExpire(turn.Now.WallMs)) Finish(sender, DeliveryStage.Finished);
        else if (message.IsStored && step.State != StepState.Open) Finish(sender, DeliveryStage.Stored);
        else if (message.IsUnconfirmed) Address(sender);
        else if (IsOverloaded(message, action) || HasNoRoomForReply(sender))
            queue.Schedule(message, turn.Now.After(turn.Prng.Between(ReplanQueue.RetryDelay, LongWait)));
        else Send(sender);
    }

    private bool IsOverloaded(PendingMessage message, DeliveryAction action) =>
        _inFlight >= InFlightMax || (action == DeliveryAction.AwaitReply && !message.IsLongPoll && _longPolls >= LongPollsMax);

    // Replies would otherwise pile up without limit while the method is blocked or has no worker.
    private bool HasNoRoomForReply(Sender sender) =>
        sender is { Message.Delivery.IsRequest: true, Step.State: StepState.Open, Calls.Finished.Count: > 0 }
        && writes.Memory.FindWorkflowLimitFailure(sender.Run, 0) is not null;

    // The record is written again in each term, because an earlier planner's record may not have reached a quorum.
    private void Address(Sender sender)
    {
        Write(sender, DeliveryStage.Addressed);
        var (id, queue, message) = (sender.Run.Id, sender.Queue, sender.Message);
        proposer.Confirm(sender.Run, isCommitted =>
        {
            // A confirmation in a later term doesn't count, because another planner may have addressed a different run in between.
            message.IsUnconfirmed = !isCommitted || store.Find(id) is not { } run || proposer.OpenTermOf(run) != queue.Term;
            Wake(id, queue, message, message.IsUnconfirmed ? ReplanQueue.RetryDelay : TimeSpan.Zero);
        });
    }

    private void Send(Sender sender)
    {
        var (id, queue, message) = (sender.Run.Id, sender.Queue, sender.Message);
        var command = message.Delivery.Command;
        var isLongPoll = message.IsLongPoll = message.IsStored && _longPolls < LongPollsMax;
        if (command is SignalCommand signal && message.Delivery.IsRequest)
        {
            var mustNotWait = message.IsStored || queue.HasFollower(sender.Step);
            command = signal with { Wait = isLongPoll ? LongWait : mustNotWait ? NoWait : FirstWait };
        }

        _inFlight++;
        if (isLongPoll) _longPolls++;
        send(command, reply =>
        {
            _inFlight--;
            if (isLongPoll) _longPolls--;
            message.Reply = reply;
            Wake(id, queue, message, TimeSpan.Zero);
        });
    }

    private void Wake(WorkflowId run, DeliveryQueue queue, PendingMessage message, TimeSpan delay)
    {
        if (_queues.GetValueOrDefault(run) != queue || queue.Find(message.Step) != message) return;
        queue.Schedule(message, turn.Now.After(delay));
        replans.AddAfter(0, run, ReplanQueue.MessageTimerIndex);
    }

    private void RetryLater(Sender sender, Refused? rejection)
    {
        var (message, step) = (sender.Message, sender.Step);
        var error = step.DeliveryError = new TaskFailure(rejection?.Code ?? "BUSY", rejection?.Message ?? "", Retryable: true);
        if (message.Failures++ == 0) message.FailingSinceTicks = turn.Now.Ticks;
        if (message.FailingSinceTicks is { } sinceTicks && turn.Now.Since(sinceTicks) >= ReportAfter)
        {
            message.FailingSinceTicks = null;
            turn.Outbox.Notify(new MessageDelayed(sender.Run.Id, step.Name, error.Code, error.Message));
        }

        var backoff = FirstBackoff * (1 << Math.Min(message.Failures, DoublingsMax));
        var delay = turn.Prng.Between(backoff / 2, backoff);
        sender.Queue.Schedule(message, turn.Now.After(rejection?.RetryAfter > delay ? rejection.RetryAfter : delay));
    }

    private void Finish(Sender sender, DeliveryStage stage)
    {
        var step = sender.Step;
        Write(sender, stage);
        if (step.State != StepState.Open && sender.Message.Delivery.Outcome is { Code.Length: > 0 } error)
            turn.Outbox.Notify(new MessageRejected(sender.Run.Id, step.Name, error.Code, error.Message));
        step.DeliveryError = null;
        sender.Queue.Remove(step);
        sender.Calls.Touch(step);

        // The memory that the message has taken is made up for only when its sender finishes.
        if (writes.Memory.IsFull(sender.Run.Bucket)) writes.Memory.Overdraft.Include(sender.Run);
    }

    private void Write(Sender sender, DeliveryStage stage)
    {
        var (run, delivery) = (sender.Run, sender.Message.Delivery);
        var record = new DeliveryRecord(stage, delivery.Run)
        {
            Outcome = delivery.Outcome,
            Generation = run.Method!.Journal.Generation,
            Call = StoresCalls ? delivery.ReissuedCall : default,
        };
        writes.Write(new CellKey(run.Id, CellKind.Delivery, DeliveryRecord.KeyOf(sender.Step.Key, sender.Queue.Term)), record.Encode());
    }

    /// <summary>A message together with the state of the run that sends it.</summary>
    private readonly record struct Sender(WorkflowCells Run, CallTracker Calls, DeliveryQueue Queue, PendingMessage Message)
    {
        public Step Step => Run.Method!.Journal.FindStep(Message.Step)!;
    }
}
