using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;

namespace Swim.Core.Api;

/// <summary>Finds the workflow that a command is about, or says why it is not here.</summary>
internal sealed class WorkflowFinder(ReplicaCall call, CellStore store)
{
    /// <summary>The code of the refusal for a workflow that was deleted.</summary>
    public const string Collected = "COLLECTED";

    public static readonly Refused Incomplete =
        new(RefusalReason.Unavailable, "INCOMPLETE", "This node has not received the whole workflow yet. Try again.");

    public WorkflowCells? Find(WorkflowCommand command) =>
        store.Find(command.Id) is { Definition: not null } cells && cells.Submission!.Namespace == command.Namespace ? cells : null;

    public Cell? FindTombstone(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place))?.Forgotten.Find(id);

    /// <summary>Says which workflow has a key. <see cref="Absence"/> decides when the asking node believes that none has.</summary>
    public Reply FindByKey(FindCommand find)
    {
        if (!call.Placement.Acts(find.Bucket)) return call.IsDiskFull ? DiskFull.CannotSay : OwnerRefusals.NotOwner;
        // The newest open workflow counts, and before that one which is not being cancelled.
        var open = KeyedJobs.OpenOf(store.Find(find.Bucket), find.Namespace, find.Place);
        var hasReusable = open.Exists(static job => job.HasReusableKey);

        // A successor doesn't count until it is released, so that it gets no signal ahead of the handover.
        if (open.Exists(static job => !job.AwaitsParent)) open.RemoveAll(static job => job is { IsSuccessor: true, AwaitsParent: true });
        if (hasReusable)
            return new Found((open.FindLast(static job => job.Phase == WorkflowPhase.Active) ?? open[^1]).Id);
        if (store.Find(find.Bucket)?.HolderOf(find.Place, find.Namespace, find.Key) is not { } holder)
            return new Refused(RefusalReason.NotFound, "KEY_NOT_FOUND", "No workflow in this namespace has that key.");
        var newest = store.Find(holder)?.NewestRun?.Id ?? holder;
        return FindTombstone(newest) is { } tombstone ? Deleted(newest, tombstone) : new Found(newest);
    }

    /// <summary>Serves a read that needs nothing but the workflow's cells.</summary>
    public Reply Show<T>(T command, Func<WorkflowCells, T, Reply> show)
        where T : WorkflowCommand => Find(command) is { } cells ? show(cells, command) : WhyUnknown(command);

    // An owner that is one no longer has given away what it knew. Of a workflow on its way here nobody may be told that it does not exist.
    public Refused WhyUnknown(WorkflowCommand command)
    {
        var (id, acts) = (command.Id, call.Placement.Acts(command.Bucket));
        if (!acts && !call.IsDiskFull) return OwnerRefusals.NotOwner;
        if (FindTombstone(id) is { } tombstone) return Deleted(id, tombstone);
        // While its disk is full it is asked about buckets of others too.
        if (!acts) return DiskFull.CannotSay;
        if (store.Find(id) is { IsAboveThisNode: true }) return NeededLevel.NotReadable;
        return store.Find(id) is { IsComplete: false, Submission: { } submission } && submission.Namespace == command.Namespace
            ? Incomplete
            : new(RefusalReason.NotFound, "NOT_FOUND", $"There is no workflow {id} in this namespace. Check the ID and the namespace.");
    }

    private static Refused Deleted(WorkflowId id, Cell tombstone) => new(
        RefusalReason.NotFound, Collected,
        $"Workflow {id} ({EnumName.Of(CellPayloads.Tombstone(tombstone).Outcome)}) was deleted after its retention period, or by hand.");
}
