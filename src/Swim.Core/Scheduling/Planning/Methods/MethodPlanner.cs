using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The part of the planner that runs workflow methods, which are workflows written as code. Each time that a worker runs the code, it makes
/// a decision: it receives new inputs, and returns the calls and waits (steps) to start. This class carries out a run's committed
/// decisions, and determines when the next decision is due. Every write causes the run to be planned again, so each call performs only one
/// action. Design: docs/internals/workflow-methods.md.
/// </summary>
/// <remarks>
/// A method is one task that runs many times. Each attempt makes one decision, and the run's owners agree on the journal of decisions by
/// Multi-Paxos. A decision goes through these steps:
/// <list type="number">
/// <item><c>AdvanceTask</c> finds new inputs (<c>DecisionInputCollector.HasAny</c>), such as a step's outcome, a signal, a timer or a
/// cancellation. A run without inputs sleeps, and needs no term.</item>
/// <item><c>TryGetLeadership</c> obtains the run's term from <c>Proposer.EnsureLeadership</c>. The run is planned again when a quorum has
/// confirmed the term (<c>Wake</c>).</item>
/// <item><c>MethodStatusWriter.RequestDecision</c> makes the method's task pending in a new generation. <c>Planner</c> then claims it like
/// any other task, and <c>DecisionCoordinator.AttachRequest</c> adds the inputs to the dispatch.</item>
/// <item>A worker runs the method. <c>DecisionCoordinator.Commit</c> validates the response and appends it to the journal. A failure blocks
/// the run instead, and the attempt is retried with backoff.</item>
/// <item>Once a quorum has committed the entry, <c>StepChildSupervisor.Reconcile</c> starts a child workflow for each new call, and stops
/// the children of cancelled calls. <c>MessageCourier</c> delivers the decision's messages to other workflows.</item>
/// <item><c>MethodStatusWriter.MarkWaiting</c> shows the task as waiting, until the next input leads back to step 1.</item>
/// <item>After the final decision, <c>HandoverCoordinator</c> creates the successor if the method continues as a new run. Once the open
/// steps have stopped, <c>MethodStatusWriter.Finish</c> writes the outcome.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>Only a committed decision starts a child or finishes the run.</item>
/// <item>An entry is appended only in an open term, and only after the previous entry is committed.</item>
/// <item>A response is stored only by the planner that requested it, in the same term.</item>
/// <item>The task's generation follows the number of committed decisions, so a planner that is behind can't reopen a run.</item>
/// <item>If the journal has forked, nothing in the run's tree is claimed until a forced cancellation.</item>
/// </list>
/// </remarks>
internal sealed class MethodPlanner(
    TurnContext turn, CellStore store, RunWriter writes, Proposer proposer, DecisionCoordinator decisions, SlotOfferTable offers,
    ReplanQueue replans, TaskOutcomeWriter outcomes, HandoverCoordinator handovers, MessageCourier courier)
{
    private const long ForkRecheckMs = 5_000;

    private readonly MethodStatusWriter _statuses = new(turn, writes);
    private readonly StepChildSupervisor _children = new(turn, store, writes, replans);
    private readonly BlockedRunRetrier _blocked = new(turn, store, offers, replans);
    private readonly RequestExpiry _expiry = new(turn, replans);
    private readonly FailedSignalReporter _failedSignals = new(store, writes, replans);
    private readonly LoserCompensator _losers = new(new EffectWriter(turn, writes));

    private enum NextAction
    {
        None,

        /// <summary>The journal has forked: two conflicting branches were committed, for example after disks were lost.</summary>
        AwaitForcedCancel,

        /// <summary>Another run with the same idempotency key has started, so this run is cancelled.</summary>
        YieldKey,

        /// <summary>Committed journal entries are missing on this node.</summary>
        CatchUp,

        /// <summary>Appends a manual retry, or a cancellation that doesn't run the method's code.</summary>
        RewindOrCancel,

        /// <summary>Appends an entry that discards the requests whose deadline has passed.</summary>
        DiscardExpired,
        AdvanceSteps,
        Sleep,

        /// <summary>New inputs are waiting, so the method's task becomes pending.</summary>
        RequestDecision,

        /// <summary>A decision is already requested, and <c>TaskPlanner</c> claims or monitors its attempt.</summary>
        RunAttempt,

        /// <summary>Replaces an attempt whose response couldn't be stored, or cuts a blocked run's backoff short.</summary>
        RepeatAttempt,
        MarkWaiting,

        /// <summary>Creates the run that this run continues as.</summary>
        HandOver,
        Finish,
    }

    /// <summary>
    /// Performs the next action for a task of a workflow method's run. Returns true if the caller should now plan the task like any other.
    /// </summary>
    public bool AdvanceTask(WorkflowCells root, RunState run, TaskDefinition task)
    {
        // The only other task of a run is the delay before the method. Cancelling that delay finishes the run, so it must wait until a
        // quorum has confirmed the cancellation.
        if (!task.IsReplayed)
            return run[task.Index].IsTerminal() || !run.MustStop(task) || root.HasLostKey
                || proposer.EnsureLeadership(root)?.IsIdle == true;

        var method = run.Method!;
        ReleaseHeld(root, method);
        replans.Remove(root.Id, ReplanQueue.MethodTimerIndex);
        if (root.Lineage is not null && Forks.IsUnreported(root)) writes.Write(Forks.MarkerKeyOf(root), CellPayloads.Empty);
        if (root.IsForceCancelled && method.HasTaskEnded) WakeChildren(root);
        if (root is { Lineage: null, IsForceCancelled: true, HasFork: true, IsHaltedByFork: false }) WakeBranches(root, method);

        var status = root.StatusOf(task.Index);
        var action = run[task.Index].IsTerminal() ? NextAction.None : ChooseAction(root, method, status);
        if (action is NextAction.AdvanceSteps or NextAction.None && _expiry.Advance(root, status)) action = NextAction.DiscardExpired;
        if (action == NextAction.AdvanceSteps) action = AdvanceSteps(root, method, status);
        method.IsAsleep = action == NextAction.Sleep;
        if (action == NextAction.RunAttempt) return true;
        Perform(action, root, method, status);

        // The pending request is discarded, except for a run's first request (`After` is 0) when there is nothing to do. A signal appends
        // an empty entry to a run that is just starting, which must not cost the run its first attempt.
        if (action != NextAction.None || method.RequestedDecision?.Request.After != 0) method.RequestedDecision = null;
        return false;
    }

    /// <summary>Replans the runs that have obtained a term or a confirmation, and the other runs that compete for their keys.</summary>
    public void Wake()
    {
        while (proposer.RunsToReplan.TryDequeue(out var id))
        {
            if (store.Find(id) is not { Definition: { } definition } root) continue;
            foreach (var task in definition.Tasks) replans.AddNow(root, task.Index);
            foreach (var conflicting in root.Rivals) replans.AddNow(conflicting.Id);
        }
    }

    /// <summary>Warns about signals that a finished run never received.</summary>
    public void ReportLeftoverSignals(WorkflowCells ended)
    {
        if (ended.EventCount == 0 || ended.Method!.Journal is not { Inbox: { UnreceivedCount: > 0 } inbox } journal) return;
        if (journal.Successor is not { } successor)
        {
            turn.Outbox.Notify(new SignalsLeftOver(ended.Id, inbox.UnreceivedCount, NameOf(inbox.Unreceived.First())));
            return;
        }

        // A signal with a misspelled name would be copied from run to run forever. So this reports the signals that are older than the run
        // (subkey C is the timestamp), and whose name the run never awaited (subkey A is its hash).
        var awaited = journal.Steps.Where(static step => step.AwaitsEvent).Select(static wait => StableHash.Of(wait.Name)).ToHashSet();
        var ignored = inbox.Unreceived.Where(cell => cell.Key.Subkey.C < ended.Created.Value && !awaited.Contains(cell.Key.Subkey.A));
        if (ignored.ToList() is [var first, ..] all) turn.Outbox.Notify(new SignalsPassedOver(successor, all.Count, NameOf(first)));

        static string NameOf(Cell signal) => CellPayloads.Read(signal, EventValue.Read).Name;
    }

    /// <summary>Releases the in-memory state of a run that has finished or was deleted.</summary>
    public void RemoveRun(WorkflowId workflow)
    {
        proposer.Forget(workflow);
        courier.Forget(workflow);
        replans.Remove(workflow, ReplanQueue.ExpiryTimerIndex);
        _blocked.Remove(workflow);
    }

    public void OnTick()
    {
        proposer.OnTick();
        _blocked.OnTick();
        courier.OnTick();
    }

    // After a fork, the run may have finished on one branch while steps of the other branch are still open.
    private void WakeChildren(WorkflowCells root)
    {
        foreach (var child in root.OpenStepChildren().Where(static child => child is { IsOpen: true, Phase: WorkflowPhase.Active }))
            replans.AddNow(child.Id);
    }

    // A called workflow may have succeeded on a lost branch before its caller received the result. No journal refers to it, so the bucket
    // is searched.
    private void WakeBranches(WorkflowCells root, MethodRun method)
    {
        if (method.HasReplannedBranches) return;
        method.HasReplannedBranches = true;
        foreach (var child in root.OwningBucket!.Workflows
            .Where(workflow => workflow.Lineage?.BeginsSaga == true && workflow.RootId == root.Id))
            replans.AddNow(child.Id);
    }

    // Replans the children that `TaskParker` has held, once this node has a term and no cancellation is pending.
    private void ReleaseHeld(WorkflowCells root, MethodRun method)
    {
        if (method.BlockedWorkflows.Count == 0 || (root.IsOpen && (method.IsCancelPending || proposer.EnsureLeadership(root) is null)))
            return;
        foreach (var id in method.BlockedWorkflows)
        {
            root.FindRelative(id)?.Run!.TouchAll();
            replans.AddNow(id);
        }

        method.BlockedWorkflows.Clear();
    }

    private static NextAction ChooseAction(WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        var journal = method.Journal;
        var isStopped = root.Phase != WorkflowPhase.Active;
        if (root.IsHaltedByFork) return NextAction.AwaitForcedCancel;
        if (root.HasLostKey && isStopped) return NextAction.YieldKey;
        if (journal.IsBehind) return NextAction.CatchUp;
        if (root.HasLostKey || status?.State == TaskState.Succeeded) return NextAction.None;
        if (method.IsRetryPending || (root.IsForceCancelled && journal.FinalCommand is null)) return NextAction.RewindOrCancel;
        var isUnstarted = journal.Decisions.Count == 0 && method.Chain.Head == journal.Tail;
        return isUnstarted && !EndsWithoutCode(root, method) && !root.Run!.IsReady(method.Task) ? NextAction.None : NextAction.AdvanceSteps;
    }

    // A successor (a run that an earlier run has continued as) has inherited state, so it runs its code and can clean up, unless that code
    // can't even start.
    private static bool EndsWithoutCode(WorkflowCells root, MethodRun method) =>
        method.Journal.Decisions.Count == 0 && root.Phase != WorkflowPhase.Active && (!root.IsSuccessor || method.BlockReason is not null);

    private static long? WakeTimeOf(Journal journal) => journal.Calls?.NextLongWaitMs is { } longWaitMs
        ? Math.Min(longWaitMs, journal.NextDeadlineMs ?? long.MaxValue)
        : journal.NextDeadlineMs;

    // Starts and stops the children of steps, and takes a term if there is more to do. Returns the action that follows from that.
    private NextAction AdvanceSteps(WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        var journal = method.Journal;
        _failedSignals.Report(root, journal);
        var calls = _children.Reconcile(root, journal);
        if (calls.Touched.Count > 0) root.Run!.Touch(method.Task.Index);
        else _children.ReportLongWaits(root, journal, calls);
        if (calls.Touched.Count == 0) courier.Advance(root, calls);
        var mustHandOver = journal.Successor is not null && method.Handover?.Stage != HandoverStage.Done;
        var isDue = journal.FinalCommand is null
            ? new DecisionInputCollector(root, journal, turn.Now.WallMs).HasAny
            : calls.IsDone || mustHandOver;

        // `Chain.Head` is the newest stored entry, which may be uncommitted. If it differs from `Tail`, a term is needed to settle it.
        if (!isDue && MethodStatusWriter.IsWaiting(method, status) && method.Chain.Head == journal.Tail) return NextAction.Sleep;
        if (EndsWithoutCode(root, method)) return NextAction.RewindOrCancel;
        if (TryGetLeadership(root, journal) is not { } leadership) return NextAction.None;
        if (mustHandOver) return NextAction.HandOver;
        if (journal.FinalCommand is null && MethodStatusWriter.IsRequestingDecision(method, status))
        {
            var mustRepeat = status is not null
                && (IsOrphaned(leadership, method, status) || _blocked.ShouldRetryEarly(root, method, status));
            return mustRepeat ? NextAction.RepeatAttempt : NextAction.RunAttempt;
        }

        if (isDue) return journal.FinalCommand is null ? NextAction.RequestDecision : NextAction.Finish;
        return MethodStatusWriter.IsWaiting(method, status) ? NextAction.None : NextAction.MarkWaiting;
    }

    private void Perform(NextAction action, WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        switch (action)
        {
            // Nothing else would wake a child of the lost branch after the forced cancellation.
            case NextAction.AwaitForcedCancel: replans.AddAfter(ForkRecheckMs, root.Id, ReplanQueue.MethodTimerIndex); break;
            // Taking a term fetches the entries that are missing.
            case NextAction.CatchUp: proposer.EnsureLeadership(root); break;
            case NextAction.YieldKey:
                outcomes.Cancel(root, method.Task.Index, status, null);
                if (method.Journal.IsBehind) proposer.EnsureLeadership(root);
                break;
            case NextAction.RewindOrCancel when TryGetLeadership(root, method.Journal) is { } leadership:
                if (method.IsRetryPending) decisions.Rewind(leadership);
                else decisions.CancelWithoutCode(leadership);
                break;
            case NextAction.DiscardExpired when TryGetLeadership(root, method.Journal) is { } leadership:
                decisions.DiscardExpired(leadership);
                break;
            case NextAction.Sleep when WakeTimeOf(method.Journal) is { } dueMs:
                replans.AddAfter(dueMs - method.Journal.AheadMs - turn.Now.WallMs, root.Id, ReplanQueue.MethodTimerIndex);
                break;
            case NextAction.RequestDecision: _statuses.RequestDecision(root); break;
            case NextAction.RepeatAttempt: _statuses.RetryNow(root, status!); break;
            case NextAction.MarkWaiting: _statuses.MarkWaiting(root); break;
            case NextAction.HandOver when TryGetLeadership(root, method.Journal) is { } leadership: handovers.Advance(leadership); break;
            case NextAction.Finish when method.Journal.FinalCommand is { } end:
                CompensateAbandoned(root, method.Journal);
                _statuses.Finish(root, end);
                break;
        }
    }

    // The compensations keep the run open, so they must be pending before it has an outcome.
    private void CompensateAbandoned(WorkflowCells run, Journal journal)
    {
        if (run.Root is not { } top) return;
        var kept = journal.Scopes.Where(static scope => scope.Outcome == SagaVerdict.Kept).Select(static scope => scope.Saga);
        if (journal.FinalCommand!.Kind == CommandKind.Return) kept = kept.Append(run.SagaId);
        foreach (var saga in kept) _losers.CompensateCalls(top, saga);
    }

    // Returns null unless this node can append now. A new term may commit more entries, which must be carried out first.
    private Leadership? TryGetLeadership(WorkflowCells root, Journal journal)
    {
        var tail = journal.Tail;
        return proposer.EnsureLeadership(root) is { PendingTailSerial: null } leadership && leadership.Tail == tail ? leadership : null;
    }

    // Returns true for a running attempt that another planner or term requested. The inputs that it received are no longer known, so its
    // response couldn't be stored.
    private bool IsOrphaned(Leadership leadership, MethodRun method, TaskStatus status) =>
        status.State is TaskState.Claimed or TaskState.Running
        && (method.RequestedDecision?.Attempt, method.RequestedDecision?.Term) != (ClaimedAttempt.Of(leadership.Root.Id, method.Task.Index,
            status), leadership.Term)
        && !HasDied(status.Detail.Executor, status.Detail.ExecutorEpoch);

    // An attempt whose executor has died must count as lost. Otherwise, a method that crashes its planner's process would be retried
    // without a delay.
    private bool HasDied(NodeId executor, ulong epoch) => turn.Placement.EpochOf(executor) > epoch || turn.Placement.IsDown(executor);
}
