using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// A workflow or schedule that this node has quarantined, because it repeatedly crashed or hung the node. The namespace and the schedule's
/// name are empty if the node doesn't store it.
/// </summary>
public sealed record Offender(WorkflowId Id, string Namespace, string Schedule);

/// <summary>Reports that a quarantined workflow or schedule was deleted, which ends its quarantine.</summary>
public sealed record OffenderDeleted(WorkflowId Id) : Notice;

/// <summary>
/// Guards the workflows and schedules that are quarantined because they crashed or hung this node. Even reading one could stop the node
/// again, so every command about it is rejected. The exception is deletion, which doesn't read the document. See docs/internals/state.md.
/// </summary>
internal sealed class Offenders(ReplicaCall call, CellStore store, RunWriter writes)
{
    private SortedSet<WorkflowId> Ids => store.Commons.Offenders;

    public IReadOnlyList<Offender> All => [.. Ids.Select(Describe)];

    /// <summary>
    /// Returns the rejection for a command about a quarantined workflow or schedule, or null if the command may be served.
    /// </summary>
    public Refused? WhyNot(Command command, WorkflowId id)
    {
        if (Ids.Count == 0 || Find(command, id) is not { } root || (root == id && IsDeletion(command))) return null;
        var (what, how) = command is ScheduleCommand schedule
            ? ($"Schedule {schedule.Name}", $"swim schedule delete {schedule.Name}")
            : ($"Workflow {root}", $"swim delete {root}");
        var where = command is BucketCommand { Subject.Namespace: not ("" or "default") and var space } ? $" in namespace '{space}'" : "";
        return new Refused(RefusalReason.FailedPrecondition, "SET_ASIDE",
            $"{what} has stopped {call.Placement.NameOf(call.Self)} twice, and is set aside there. Delete it{where} with '{how}'.");
    }

    /// <summary>
    /// Carries out the command if it deletes a quarantined workflow or schedule. The normal handler then finds it already deleted, and
    /// replies as it does to a repeated deletion.
    /// </summary>
    public void Delete(Command command, WorkflowId id)
    {
        if (Ids.Count == 0 || !IsDeletion(command) || Find(command, id) != id) return;
        if (store.Find(id) is { } cells && call.Placement.Acts(cells.Bucket)) WriteDeletion(cells, command is ScheduleCommand);
        if (store.Find(id) is null || IsDeleted(id)) Release(id);
    }

    /// <summary>Releases the quarantined entries that another owner has deleted.</summary>
    public void Tend()
    {
        if (Ids.Count == 0) return;
        foreach (var id in Ids.Where(IsDeleted).ToList()) Release(id);
    }

    private static bool IsDeletion(Command command) => command is DeleteCommand or ScheduleCommand { Action: ScheduleAction.Delete };

    // Returns the quarantined top-level workflow of the command's subject, or null. A workflow in another namespace counts as nonexistent.
    private WorkflowId? Find(Command command, WorkflowId id)
    {
        var cells = store.Find(id);
        var root = cells?.RootId ?? id;
        var isOwn = cells?.Submission is not { } submission || submission.Namespace == command.Subject.Namespace;
        return isOwn && Ids.Contains(root) ? root : null;
    }

    private void WriteDeletion(WorkflowCells cells, bool isSchedule)
    {
        if (isSchedule)
        {
            writes.Write(new CellKey(cells.Id, CellKind.Schedule, default), CellPayloads.Empty);
            return;
        }

        foreach (var one in cells.Home!.Workflows.Where(one => one.RootId == cells.Id).ToList())
        {
            var tombstone = new TombstoneValue(one.Created, WorkflowState.Cancelled);
            writes.Write(new CellKey(one.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
        }
    }

    private bool IsDeleted(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place))?.Forgotten.Find(id) is not null
        || store.Find(id)?.Find(CellKind.Schedule, default)?.Payload.Span.SequenceEqual(CellPayloads.Empty) == true;

    private void Release(WorkflowId id)
    {
        Ids.Remove(id);
        call.Outbox.Notify(new OffenderDeleted(id));
    }

    private Offender Describe(WorkflowId id) => store.Find(id) is { Submission: { } submission } cells
        ? new Offender(id, submission.Namespace, StoredSchedule.Of(cells)?.Name ?? "")
        : new Offender(id, "", "");
}
