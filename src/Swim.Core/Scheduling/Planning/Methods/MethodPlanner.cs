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
/// The planner's part in workflow methods: carries out firm decisions, and says when the next is due. Each write makes the planner look
/// again, so a look takes one step. Design: docs/internals/workflow-methods.md.
/// </summary>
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

    /// <summary>Looks at a task of a run. Returns true if it is now to be planned as any other task is.</summary>
    public bool Follow(WorkflowCells root, RunState run, TaskDefinition task)
    {
        // The delay before a method ends the run when it is cancelled, so that waits until the cancel is firm.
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

    /// <summary>Has the planner look at the runs that have got a term or a confirmation, and at their rivals.</summary>
    public void Wake()
    {
        while (proposer.Woken.TryDequeue(out var id))
        {
            if (store.Find(id) is not { Definition: { } definition } root) continue;
            foreach (var task in definition.Tasks) agenda.Soon(root, task.Index);
            foreach (var rival in root.Rivals) agenda.Soon(rival.Id);
        }
    }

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

    /// <summary>The workflow has ended, or is gone.</summary>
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

    // After a fork, the run may have ended on one branch while steps of the other are open.
    private void WakeChildren(WorkflowCells root)
    {
        foreach (var child in root.OpenStepChildren().Where(static child => child is { IsOpen: true, Phase: WorkflowPhase.Active }))
            agenda.Soon(child.Id);
    }

    // A called workflow may have succeeded on a lost branch before its caller heard of it. No journal names it, so the bucket is searched.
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

    // Returns null unless this node can append now. A new term may make more entries firm, which must be carried out first.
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

    // Such a loss is counted as usual, or a method that ends its planner's process would do so without a pause.
    private bool HasDied(NodeId executor, ulong epoch) => call.Placement.EpochOf(executor) > epoch || call.Placement.IsDown(executor);
}
