using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract.Journals;
using Swim.Core.Crdt;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// The part of the planner that runs workflow methods. It carries out a run's committed decisions, and determines when the next decision is
/// due. Every write causes the run to be planned again, so each call performs only one action. Design: docs/internals/workflow-methods.md.
/// </summary>
/// <remarks>
/// A method is one task that runs many times. Each attempt makes one decision, and the run's owners agree on the journal of decisions by
/// Multi-Paxos. A decision goes through these steps:
/// <list type="number">
/// <item><c>AdvanceTask</c> finds new inputs (<c>DecisionInputCollector.HasAny</c>), such as a step's outcome, a signal, a timer or a
/// cancellation. A run without inputs sleeps, and needs no term.</item>
/// <item><c>TryGetLeadership</c> obtains the run's term from <c>Proposer.Lead</c>. The run is planned again when a quorum has confirmed the
/// term (<c>Wake</c>).</item>
/// <item><c>MethodStatusWriter.RequestDecision</c> makes the method's task pending in a new generation. <c>Planner</c> then claims it like
/// any other task, and <c>DecisionCoordinator.AttachRequest</c> adds the inputs to the dispatch.</item>
/// <item>A worker runs the method. <c>DecisionCoordinator.Commit</c> validates the response and appends it to the journal. A failure blocks
/// the run instead, and the attempt is retried with backoff.</item>
/// <item>Once a quorum has committed the entry, <c>StepChildSupervisor.Reconcile</c> starts a child workflow for each new call, and stops
/// the children of cancelled calls.</item>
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
    ReplicaCall call, CellStore store, RunWriter writes, Proposer proposer, Decisions decisions, Offers offers, Agenda agenda,
    TaskEnds ends, Handovers handovers)
{
    private const long ForkPauseMs = 5_000;

    private readonly MethodStatuses _statuses = new(call, writes);
    private readonly StepChildren _children = new(call, store, writes, agenda);
    private readonly BlockedRuns _blocked = new(call, store, offers, agenda);

    private enum NextAction
    {
        None,
        AwaitForcedCancel,
        YieldKey,
        CatchUp,
        RewindOrCancel,
        AdvanceSteps,
        Sleep,
        RequestDecision,
        RunAttempt,
        RepeatAttempt,
        MarkWaiting,
        HandOver,
        Finish,
    }

    /// <summary>
    /// Performs the next action for a task of a workflow method's run. Returns true if the caller should now plan the task like any other.
    /// </summary>
    public bool Follow(WorkflowCells root, RunState run, TaskDefinition task)
    {
        // Cancelling the delay before a method finishes the run, so that must wait until a quorum has confirmed the cancellation.
        if (!task.IsReplayed) return run[task.Index].IsTerminal() || !run.Stops(task) || root.HasLostKey || proposer.Lead(root)?.IsIdle == true;

        var method = run.Method!;
        ReleaseHeld(root, method);
        agenda.Drop(root.Id, Agenda.Timer);
        if (root.Lineage is not null && Forks.IsUnreported(root)) writes.Write(Forks.MarkOf(root), CellPayloads.Empty);
        if (root.IsForced && method.HasTaskEnded) WakeChildren(root);
        if (root is { Lineage: null, IsForced: true, HasFork: true, IsHaltedByFork: false }) WakeBranches(root, method);

        var status = root.StatusOf(task.Index);
        var action = run[task.Index].IsTerminal() ? NextAction.None : ChooseAction(root, method, status);
        if (action == NextAction.AdvanceSteps) action = AdvanceSteps(root, method, status);
        if (action == NextAction.RunAttempt) return true;
        Perform(action, root, method, status);

        // A signal appends an empty entry to a run that is just starting. That must not cost the run its first attempt.
        if (action != NextAction.None || method.Asked?.Request.After != 0) method.Asked = null;
        return false;
    }

    /// <summary>Replans the runs that have obtained a term or a confirmation, and the other runs that compete for their keys.</summary>
    public void Wake()
    {
        while (proposer.Woken.TryDequeue(out var id))
        {
            if (store.Find(id) is not { Definition: { } definition } root) continue;
            foreach (var task in definition.Tasks) agenda.Soon(root, task.Index);
            foreach (var rival in root.Rivals) agenda.Soon(rival.Id);
        }
    }

    /// <summary>Warns about signals that a finished run never received.</summary>
    public void ReportLeftoverSignals(WorkflowCells ended)
    {
        if (ended.EventCount == 0 || ended.Method!.Journal is not { Inbox: { UnreceivedCount: > 0 } inbox } journal) return;
        if (journal.Successor is not { } successor)
        {
            call.Outbox.Notify(new SignalsLeftOver(ended.Id, inbox.UnreceivedCount, NameOf(inbox.Unreceived.First())));
            return;
        }

        // A signal with a misspelled name would be copied from run to run forever.
        var awaited = journal.Steps.Where(static step => step.AwaitsEvent).Select(static wait => StableHash.Of(wait.Name)).ToHashSet();
        var ignored = inbox.Unreceived.Where(cell => cell.Key.Subkey.C < ended.Created.Value && !awaited.Contains(cell.Key.Subkey.A));
        if (ignored.ToList() is [var first, ..] all) call.Outbox.Notify(new SignalsPassedOver(successor, all.Count, NameOf(first)));

        static string NameOf(Cell signal) => CellPayloads.Read(signal, EventValue.Read).Name;
    }

    /// <summary>Releases the in-memory state of a run that has finished or was deleted.</summary>
    public void Forget(WorkflowId workflow)
    {
        proposer.Forget(workflow);
        _blocked.Forget(workflow);
    }

    public void Tend()
    {
        proposer.Tend();
        _blocked.Tend();
    }

    // After a fork, the run may have finished on one branch while steps of the other branch are still open.
    private void WakeChildren(WorkflowCells root)
    {
        foreach (var child in root.OpenStepChildren().Where(static child => child is { IsOpen: true, Phase: WorkflowPhase.Active }))
            agenda.Soon(child.Id);
    }

    // A called workflow may have succeeded on a lost branch before its caller received the result. No journal refers to it, so the bucket
    // is searched.
    private void WakeBranches(WorkflowCells root, MethodRun method)
    {
        if (method.HasWokenBranches) return;
        method.HasWokenBranches = true;
        foreach (var child in root.Home!.Workflows.Where(one => one.Lineage?.BeginsSaga == true && one.RootId == root.Id)) agenda.Soon(child.Id);
    }

    private void ReleaseHeld(WorkflowCells root, MethodRun method)
    {
        if (method.Held.Count == 0 || (root.IsOpen && (method.IsCancelPending || proposer.Lead(root) is null))) return;
        foreach (var id in method.Held)
        {
            root.Relative(id)?.Run!.TouchAll();
            agenda.Soon(id);
        }

        method.Held.Clear();
    }

    private static NextAction ChooseAction(WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        var journal = method.Journal;
        var isStopped = root.Phase != WorkflowPhase.Active;
        if (root.IsHaltedByFork) return NextAction.AwaitForcedCancel;
        if (root.HasLostKey && isStopped) return NextAction.YieldKey;
        if (journal.IsBehind) return NextAction.CatchUp;
        if (root.HasLostKey || status?.State == TaskState.Succeeded) return NextAction.None;
        if (method.IsRetryPending || (root.IsForced && journal.End is null)) return NextAction.RewindOrCancel;
        var isUnstarted = journal.Decisions.Count == 0 && method.Chain.Head == journal.Tail;
        return isUnstarted && !EndsWithoutCode(root, method) && !root.Run!.IsReady(method.Task) ? NextAction.None : NextAction.AdvanceSteps;
    }

    // A successor has the state of its chain, so it runs its code and can clean up, unless that code can't even start.
    private static bool EndsWithoutCode(WorkflowCells root, MethodRun method) =>
        method.Journal.Decisions.Count == 0 && root.Phase != WorkflowPhase.Active && (!root.IsSuccessor || method.Block is not null);

    // Starts and stops the children of steps, and takes a term if there is more to do. Returns the action that follows from that.
    private NextAction AdvanceSteps(WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        var journal = method.Journal;
        var work = _children.Follow(root, journal);
        if (work.Touched.Count > 0) root.Run!.Touch(method.Task.Index);
        var mustHandOver = journal.Successor is not null && method.Handover?.Stage != HandoverStage.Done;
        var isDue = journal.End is null ? new DecisionInputs(root, journal, call.Now.WallMs).HasAny : work.IsDone || mustHandOver;
        if (!isDue && MethodStatuses.IsWaiting(method, status) && method.Chain.Head == journal.Tail) return NextAction.Sleep;
        if (EndsWithoutCode(root, method)) return NextAction.RewindOrCancel;
        if (TakeLead(root, journal) is not { } lead) return NextAction.None;
        if (mustHandOver) return NextAction.HandOver;
        if (journal.End is null && MethodStatuses.IsAsking(method, status))
        {
            var mustRepeat = status is not null && (IsOrphaned(lead, method, status) || _blocked.TryHasten(root, method, status));
            return mustRepeat ? NextAction.RepeatAttempt : NextAction.RunAttempt;
        }

        if (isDue) return journal.End is null ? NextAction.RequestDecision : NextAction.Finish;
        return MethodStatuses.IsWaiting(method, status) ? NextAction.None : NextAction.MarkWaiting;
    }

    private void Perform(NextAction action, WorkflowCells root, MethodRun method, TaskStatus? status)
    {
        switch (action)
        {
            // Nothing else would wake a child of the lost branch after the forced cancellation.
            case NextAction.AwaitForcedCancel: agenda.After(ForkPauseMs, root.Id, Agenda.Timer); break;
            // Taking a term fetches the entries that are missing.
            case NextAction.CatchUp: proposer.Lead(root); break;
            case NextAction.YieldKey:
                ends.Cancel(root, method.Task.Index, status, null);
                if (method.Journal.IsBehind) proposer.Lead(root);
                break;
            case NextAction.RewindOrCancel when TakeLead(root, method.Journal) is { } lead:
                if (method.IsRetryPending) decisions.Rewind(lead);
                else decisions.CancelWithoutCode(lead);
                break;
            case NextAction.Sleep when method.Journal is { NextDeadlineMs: { } dueMs, AheadMs: var aheadMs }:
                agenda.After(dueMs - aheadMs - call.Now.WallMs, root.Id, Agenda.Timer);
                break;
            case NextAction.RequestDecision: _statuses.Ask(root); break;
            case NextAction.RepeatAttempt: _statuses.Repeat(root, status!); break;
            case NextAction.MarkWaiting: _statuses.Wait(root); break;
            case NextAction.HandOver when TakeLead(root, method.Journal) is { } lead: handovers.Advance(lead); break;
            case NextAction.Finish when method.Journal.End is { } end: _statuses.End(root, end); break;
        }
    }

    // Returns null unless this node can append now. A new term may commit more entries, which must be carried out first.
    private Leadership? TakeLead(WorkflowCells root, Journal journal)
    {
        var tail = journal.Tail;
        return proposer.Lead(root) is { TailSerial: null } lead && lead.Tail == tail ? lead : null;
    }

    // The inputs that were sent to an attempt of another term are no longer known, so its answer couldn't be stored.
    private bool IsOrphaned(Leadership lead, MethodRun method, TaskStatus status) =>
        status.State is TaskState.Claimed or TaskState.Running
        && (method.Asked?.Attempt, method.Asked?.Term) != (ClaimedAttempt.Of(lead.Root.Id, method.Task.Index, status), lead.Term)
        && !HasDied(status.Detail.Executor, status.Detail.ExecutorEpoch);

    // An attempt whose executor has died must count as lost. Otherwise, a method that crashes its planner's process would be retried
    // without a delay.
    private bool HasDied(NodeId executor, ulong epoch) => call.Placement.EpochOf(executor) > epoch || call.Placement.IsDown(executor);
}
