using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Evidence;

/// <summary>Records what clients were told about their idempotency keys, and which keys were decided without a quorum.</summary>
internal sealed class KeyLog(Simulator simulator) : IObserver
{
    private readonly HashSet<WorkflowId> _acknowledged = [];
    private readonly HashSet<WorkflowId> _rejected = [];

    // The workflows that compete for a key have the same place.
    private readonly HashSet<ulong> _unconfirmedPlaces = [];

    public bool WasAcknowledged(WorkflowId workflow) => _acknowledged.Contains(workflow);

    /// <summary>True if a submission of the workflow got <c>KEY_TAKEN</c>.</summary>
    public bool WasRejected(WorkflowId workflow) => _rejected.Contains(workflow);

    /// <summary>
    /// True if the answers about the workflow's key may turn out wrong: a decision was reported as unconfirmed, a run with the key was
    /// deleted, or quorum checks don't cover it. Ask only about users' keys with the default rule.
    /// </summary>
    public bool MayChangeHands(WorkflowId workflow)
    {
        var evidence = simulator.Evidence;
        return _unconfirmedPlaces.Contains(workflow.Place) || !evidence.Quorums.Covers(workflow)
            || evidence.Writes.OfRun(workflow).Any(write => evidence.Deletions.WasDeleted(write.Workflow));
    }

    /// <summary>Uses the excuse for an acknowledged workflow that has lost its key. Call it only when an invariant seems broken.</summary>
    public bool ExcusesLoss(WorkflowId workflow) => MayChangeHands(workflow) && simulator.Excuses.Use(Excuse.KeyLostToRival, workflow);

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
        if (command is not SubmitCommand { Key.Length: > 0 } submit) return;
        if (reply is Submitted submitted) _acknowledged.Add(submitted.Id);
        if (reply is Refused { Code: "KEY_TAKEN" }) _rejected.Add(submit.Id);
    }

    public void OnNotice(int node, Notice notice)
    {
        if (notice is KeyUnconfirmed unconfirmed) _unconfirmedPlaces.Add(unconfirmed.Workflow.Place);
    }
}
