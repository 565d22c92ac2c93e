using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;

namespace Swim.Core.Api;

/// <summary>Builds the text that tells an operator which decision waits for a quorum check, who is missing, and what to do.</summary>
internal sealed class HeldDecisionText(TurnContext turn, QuorumChecker checker, RepairedPeerTracker repairedPeers)
{
    private const int NamedMembersMax = 8;

    public string Describe(HeldDecision decision) => Describe(decision.Kind, decision.Subject.Task, decision.Check.Bucket, decision.Check);

    /// <summary>Describes a decision that the cells call for. <paramref name="check"/> is null if this node isn't running one.</summary>
    public string Describe(DecisionKind kind, int task, int bucket, QuorumCheck? check)
    {
        var minority = kind == DecisionKind.Key && turn.IsInMinorityOrDemoted
            ? " This node reaches no majority of the members, which may have a job with the same key."
            : "";
        return $"Waits for a quorum before {ActionOf(kind, task)}.{minority}{DescribeMissingMembers(bucket, check)} "
            + "The node setting DecideAloneAfter determines when this node decides without a quorum.";
    }

    /// <summary>Returns sentences about the members that the check lacks, each with a leading space.</summary>
    public string DescribeMissingMembers(int bucket, QuorumCheck? check)
    {
        var placement = turn.Placement;
        var owners = placement.Map.HomeOwners(bucket).ToArray().Where(owner => owner != turn.Self);

        // After a start or a ring change, a majority isn't enough until one of its members has caught up with the former owners.
        var needsCatchUp = check is { PassedTicks: null, Answers.Count: > 0 }
            && !check.Answers.Values.Any(static answer => answer.HasCaughtUp);
        var missing = owners.Where(owner => check is null ? placement.IsDown(owner) : !check.IsConfirmedBy(owner))
            .Union(needsCatchUp ? checker.AwaitedMembers : []).Order().ToList();
        var (down, silent) = (missing.FindAll(placement.IsDown), missing.FindAll(member => !placement.IsDown(member)));
        var text = silent.Count == 0
            ? ""
            : $" No answer yet from: {NamesOf(silent)}. They may be hard to reach, copying data, or short of memory or disk space.";
        return down is [var first, ..]
            ? $" Down or cut off: {NamesOf(down)}. Bring {placement.NameOf(first)} back, or remove it with "
                + $"'{repairedPeers.RemovalCommandFor(first)}' if it is permanently gone.{text}"
            : text;
    }

    private static string ActionOf(DecisionKind kind, int task) => kind switch
    {
        DecisionKind.Failure => "failing the task",
        DecisionKind.Timeout => task == HeldDecisions.WholeWorkflow ? "timing out the workflow" : "timing out the wait",
        DecisionKind.Cancellation when task == HeldDecisions.WholeWorkflow => "cancelling the run for its schedule's next occurrence",
        DecisionKind.Cancellation => "cancelling the task because of a concurrency limit",
        DecisionKind.Compensation => "starting the compensation",
        DecisionKind.FailureHandler => "starting the failure handler",
        DecisionKind.Claim => "starting a task that may run at most once",
        _ => "deciding which workflow gets the key",
    };

    private string NamesOf(List<NodeId> members) => string.Join(", ", members.Take(NamedMembersMax).Select(turn.Placement.NameOf));
}
