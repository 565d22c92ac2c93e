using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>
/// A job that has succeeded and was deleted doesn't run again unless it is submitted again. And while all members own everything and
/// the ring is stable, a workflow on two disks is never reported as not found.
/// </summary>
internal sealed class GoneStaysGoneChecker(Transcript transcript, FaultEvidence evidence) : IChecker, IWatcher
{
    private string? _violation;
    private int _judged;

    public string Name => "GoneStaysGone";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        foreach (var job in transcript.Jobs.Where(job => IsDenied(cluster, job)))
            _violation ??= $"{job} was not found at {job.MissingSince}";
        while (_judged < transcript.Calls.Count)
        {
            var call = transcript.Calls[_judged++];
            _violation ??= Check(cluster, call);
        }
    }

    private string? Check(Simulator cluster, HandlerCall call)
    {
        var run = evidence.Writes.RootOf(call.Attempt.Workflow);
        var deletion = evidence.Deletions.Of(run).LastOrDefault(one => one.Tombstone.At < call.At && one.Tombstone.WasDurable);
        if (deletion is not { Outcome: WorkflowState.Succeeded, Tombstone: var tombstone } || transcript.Find(run) is null) return null;
        var isResubmitted = evidence.Requests.MayHaveArrived<SubmitCommand>(run, tombstone.At)
            && evidence.Writes.SubmissionsOf(run).Any(write => write.At > tombstone.At);
        if (isResubmitted) return null;
        var claim = evidence.Writes.ClaimOf(call.Attempt);
        var isDuplicate = claim?.At <= tombstone.At && evidence.WasDisrupted(run);
        if (isDuplicate && cluster.Excuses.Use(Excuse.RanAgainAtTakeover, run)) return null;
        var isOnOtherSide = claim is not null && evidence.WasUninformed(claim, missed => missed == tombstone);
        return isOnOtherSide && cluster.Excuses.Use(Excuse.OtherSideContinues, run)
            ? null
            : $"{run} was deleted at {tombstone.At}, and ran again at {call.At}";
    }

    private bool IsDenied(Simulator cluster, Job job) => job is { Copies: 2, MissingSince: not null }
        && cluster.Deployment is null && cluster.Nodes.Count <= Math.Min(3, cluster.Replicas)
        && !evidence.Deletions.WasDeleted(job.Id)
        && evidence.Writes.SubmissionsOf(job.Id).All(static write => write.LostDisks.Count == 0)
        && cluster.Nodes.All(node => node.LastReplica?.Placement?.Map.Members.Length == cluster.Nodes.Count)
        && !evidence.Disruptions.AffectedAnyNode(job.Submitted, cluster.Elapsed, Disruption.RingChange);
}
