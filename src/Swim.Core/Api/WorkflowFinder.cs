using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Finds the workflow that a command refers to on this node, or builds the rejection that says why it can't be found. The rejections
/// distinguish a workflow that doesn't exist from one that was deleted, is still being replicated, or is on other owners.
/// </summary>
internal sealed class WorkflowFinder(TurnContext turn, CellStore store)
{
    /// <summary>The error code for a workflow that was deleted.</summary>
    public const string Collected = "COLLECTED";

    public static readonly Refused Incomplete =
        new(RefusalReason.Unavailable, "INCOMPLETE", "This node has not received the whole workflow yet. Try again.");

    public WorkflowCells? Find(WorkflowCommand command) =>
        store.Find(command.Id) is { Definition: not null } cells && cells.Submission!.Namespace == command.Namespace ? cells : null;

    public Cell? FindTombstone(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place))?.Tombstones.Find(id);

    /// <summary>
    /// Returns the workflow that has a key. If there is none, <see cref="NotFoundPolicy"/> on the forwarding node decides whether that is
    /// final.
    /// </summary>
    public Reply FindByKey(FindCommand find)
    {
        if (!turn.Placement.Acts(find.Bucket)) return turn.IsDiskFull ? DiskFullRejections.StateUnknown : OwnerRejections.NotOwner;
        // The newest open workflow is returned, with preference for one that isn't being cancelled.
        var open = KeyedJobs.OpenWorkflowsOf(store.Find(find.Bucket), find.Namespace, find.Place);
        var hasReusable = open.Exists(static job => job.HasReusableKey);

        // A successor (a run that a workflow method has continued as) doesn't count while it awaits the handover from its predecessor, so
        // that it gets no signal too early.
        if (open.Exists(static job => !job.AwaitsParent)) open.RemoveAll(static job => job is { IsSuccessor: true, AwaitsParent: true });
        if (hasReusable)
            return new Found((open.FindLast(static job => job.Phase == WorkflowPhase.Active) ?? open[^1]).Id);

        var bucket = store.Find(find.Bucket);
        var renewed = bucket is null || open.Count > 0 ? null : RenewedKeys.FindJob(bucket, find.Namespace, find.Key)?.Id;

        // Error: KEY_NOT_FOUND (not found). No workflow was found with this job key.
        // Remedy: Check the job key and namespace.
        if ((renewed ?? bucket?.HolderOf(find.Place, find.Namespace, find.Key)) is not { } holder)
            return new Refused(RefusalReason.NotFound, "KEY_NOT_FOUND", "No workflow in this namespace has that key.");
        var newest = store.Find(holder)?.NewestRun?.Id ?? holder;
        return FindTombstone(newest) is { } tombstone ? Deleted(newest, tombstone) : new Found(newest);
    }

    /// <summary>
    /// Returns the redirect for a read of a run that has continued in a followed chain, which counts as one piece of work. Returns null if
    /// the workflow's own state is the answer.
    /// </summary>
    public Refused? RedirectAlongChain(WorkflowCommand read)
    {
        var run = Find(read);
        if (run is null && (FindTombstone(read.Id) is null || !turn.Placement.Acts(read.Bucket))) return null;
        if (RedirectToCopy(read) is { } toCopy) return toCopy;
        if (FollowedChains.PointerOf(store, read.Id) is { } pointer)
            return RunRedirector.RedirectTo(FollowedChains.Resolve(store, pointer));
        return run is not null && FollowedChains.MayHaveContinued(store, run) ? Incomplete : null;
    }

    /// <summary>Returns a redirect if a minority has answered a call with this ID, and another job runs for that call.</summary>
    public Refused? RedirectToCopy(WorkflowCommand command) =>
        Find(command) is null && FindTombstone(command.Id) is null ? null
        : UnconfirmedCalls.FindJob(store, command.Id) is { } copy ? RunRedirector.RedirectTo(copy)
        : UnconfirmedCalls.IsPending(store, command.Id) ? Incomplete
        : null;

    /// <summary>Serves a read that needs only the workflow's cells.</summary>
    public Reply ServeRead<T>(T command, Func<WorkflowCells, T, Reply> read)
        where T : WorkflowCommand => Find(command) is { } cells ? read(cells, command) : RejectUnknown(command);

    // Returns the rejection for a workflow that `Find` didn't return. A former owner has handed over its data, and a workflow may still be
    // arriving, so neither case may be reported as "not found".
    public Refused RejectUnknown(WorkflowCommand command)
    {
        var (id, isActingOwner) = (command.Id, turn.Placement.Acts(command.Bucket));
        if (!isActingOwner && !turn.IsDiskFull) return OwnerRejections.NotOwner;
        if (FindTombstone(id) is { } tombstone) return Deleted(id, tombstone);
        // While its disk is full, this node is also asked about buckets that it doesn't act for.
        if (!isActingOwner) return DiskFullRejections.StateUnknown;

        // `IsAboveThisNode` means that the workflow uses features that this node's version can't read.
        if (store.Find(id) is { IsAboveThisNode: true }) return LevelRequirements.NotReadable;
        return store.Find(id) is { IsComplete: false, Submission: { } submission } && submission.Namespace == command.Namespace
            ? Incomplete
            : new(RefusalReason.NotFound, "NOT_FOUND", $"There is no workflow {id} in this namespace. Check the ID and the namespace.");
    }

    private static Refused Deleted(WorkflowId id, Cell tombstone) => new(
        RefusalReason.NotFound, Collected,
        $"Workflow {id} ({EnumName.Of(CellPayloads.Tombstone(tombstone).Outcome)}) was deleted after its retention period, or by hand.");
}
