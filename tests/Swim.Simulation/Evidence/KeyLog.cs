using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Evidence;

/// <summary>Records what clients were told about their idempotency keys, and which keys were decided without a quorum.</summary>
internal sealed class KeyLog(Simulator simulator) : IObserver
{
    private readonly HashSet<WorkflowId> _acknowledged = [];
    private readonly HashSet<WorkflowId> _rejected = [];
    private readonly HashSet<WorkflowId> _onlyStored = [];
    private readonly HashSet<WorkflowId> _storedInMinority = [];
    private readonly HashSet<WorkflowId> _startedInMinority = [];
    private readonly HashSet<CallId> _skippedInMinority = [];
    private readonly Dictionary<TimeSpan, List<int>> _minorityBySendTime = [];

    // The workflows that compete for a key have the same place.
    private readonly HashSet<ulong> _unconfirmedPlaces = [];

    /// <summary>True if a submission of the workflow was acknowledged with a confirmed key.</summary>
    public bool WasAcknowledged(WorkflowId workflow) => _acknowledged.Contains(workflow);

    /// <summary>True if a submission of the workflow got a confirmed <c>KEY_TAKEN</c>.</summary>
    public bool WasRejected(WorkflowId workflow) => _rejected.Contains(workflow);

    /// <summary>True if nodes that knew that they were in a minority have both stored and started the job.</summary>
    public bool WasStartedInMinority(WorkflowId job) => _startedInMinority.Contains(job);

    /// <summary>True if such a node has skipped the call. It must reject or record a call instead of losing it.</summary>
    public bool WasSkippedInMinority(CallId call) => _skippedInMinority.Contains(call);

    /// <summary>
    /// True if the answers about the workflow's key may turn out wrong: a majority of the members decided without the key's owners, a run
    /// with the key was deleted, or quorum checks don't cover it. Ask only about users' keys with the default rule.
    /// </summary>
    public bool MayChangeHands(WorkflowId workflow)
    {
        var evidence = simulator.Evidence;
        return _unconfirmedPlaces.Contains(workflow.Place) || !evidence.Quorums.Covers(workflow)
            || evidence.Writes.OfRun(workflow).Any(write => evidence.Deletions.WasDeleted(write.Workflow));
    }

    /// <summary>Uses the excuse for an acknowledged workflow that has lost its key. Call it only when an invariant seems broken.</summary>
    public bool ExcusesLoss(WorkflowId workflow) =>
        ((_onlyStored.Contains(workflow) && !WasAcknowledged(workflow)) || MayChangeHands(workflow))
        && simulator.Excuses.Use(Excuse.KeyLostToRival, workflow);

    public void OnCommandSent(Command command)
    {
        if (command is not SubmitCommand { Key.Length: > 0, Options.Call.UnixUs: > 0 }) return;
        _minorityBySendTime[simulator.Elapsed] = [.. simulator.UpNodes.Select(static node => node.Index).Where(MustHoldCalls)];
    }

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
        if (command is not SubmitCommand { Key.Length: > 0 } submit) return;
        if (reply is Submitted submitted) (submitted.IsKeyUnconfirmed ? _onlyStored : _acknowledged).Add(submitted.Id);
        if (reply is Refused { Code: "KEY_TAKEN", IsKeyUnconfirmed: false }) _rejected.Add(submit.Id);
        var holder = reply is Submitted { Existing: true } skip ? skip.Id : (reply as Refused)?.Holder;
        if (holder is { } job && submit.Options is { Call: var call } && IsActiveOnlyInMinority(job, sentAt))
            _skippedInMinority.Add(call);
    }

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind is not (CellKind.Definition or CellKind.Status or CellKind.SkippedCall) || !MustHoldCalls(node)) return;
        var (job, kind) = (cell.Key.Workflow, cell.Key.Kind);
        if (kind == CellKind.Definition) _storedInMinority.Add(job);
        else if (kind == CellKind.SkippedCall) _skippedInMinority.Add(CellPayloads.Read(cell, CallId.Read));
        else if (kind == CellKind.Status && cell.Status.State == TaskState.Claimed && _storedInMinority.Contains(job)
            && simulator.Nodes[node].Replica!.Find(job)?.MayHave(CellKind.KeyHeld) == false
            && simulator.Evidence.Writes.SubmissionsOf(job).Count() == 1)
            _startedInMinority.Add(job);
    }

    public void OnNotice(int node, Notice notice)
    {
        if (notice is KeyUnconfirmed unconfirmed && !IsInMinority(node)) _unconfirmedPlaces.Add(unconfirmed.Workflow.Place);
    }

    // A node may skip a call without writing anything. If only a minority has the job uncancelled, the answer has come from there.
    private bool IsActiveOnlyInMinority(WorkflowId job, TimeSpan sentAt)
    {
        if (_minorityBySendTime.GetValueOrDefault(sentAt) is not [_, ..] minority) return false;
        var nodes = simulator.UpNodes.Where(node => node.Replica?.Find(job)?.Phase == WorkflowPhase.Active).ToList();
        return nodes.Count > 0 && nodes.TrueForAll(node => minority.Contains(node.Index) && MustHoldCalls(node.Index));
    }

    private bool MustHoldCalls(int node) => IsInMinority(node) && simulator.Nodes[node].Replica!.ClusterLevel >= ClusterVersion.V7;

    private bool IsInMinority(int node) => simulator.Nodes[node].Replica?.Placement is { LacksMajority: true } placement
        && placement.OtherHolders.Any(member => placement.IsDown(member) && !placement.WasStopped(member, placement.EpochOf(member)));
}
