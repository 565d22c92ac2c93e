using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// A workflow or schedule that this node has quarantined, because it repeatedly crashed or hung the node. The namespace and the schedule's
/// name are empty if the node doesn't store it.
/// </summary>
internal sealed record Offender(WorkflowId Id, string Namespace, string Schedule);

/// <summary>Reports that a quarantined workflow or schedule was deleted, which ends its quarantine.</summary>
internal sealed record OffenderDeleted(WorkflowId Id) : Notice;

/// <summary>
/// Guards the workflows and schedules that are quarantined because they crashed or hung this node. Even reading one could stop the node
/// again, so every command about it is rejected. The exception is deletion, which doesn't read the document. See docs/internals/state.md.
/// </summary>
internal sealed class CrashQuarantine(TurnContext turn, CellStore store, RunWriter writes)
{
    private SortedSet<WorkflowId> Ids => store.Resources.QuarantinedRoots;

    public IReadOnlyList<Offender> All => [.. Ids.Select(Describe)];

    /// <summary>
    /// Returns the rejection for a command about a quarantined workflow or schedule, or null if the command may be served.
    /// </summary>
    public Refused? Validate(Command command, WorkflowId id)
    {
        if (Ids.Count == 0 || FindQuarantinedRoot(command, id) is not { } root || (root == id && IsDeletion(command))) return null;
        var (subject, deleteCommand) = command is ScheduleCommand schedule
            ? ($"Schedule {schedule.Name}", $"swim schedule delete {schedule.Name}")
            : ($"Workflow {root}", $"swim delete {root}");
        var namespaceHint = command is BucketCommand { Subject.Namespace: not ("" or "default") and var namespaceName }
            ? $" in namespace '{namespaceName}'"
            : "";

        // Error: SET_ASIDE (workflow state). The workflow is quarantined, because the node hung twice while processing it.
        // Remedy: [Delete it or lift the quarantine](docs/operations/troubleshooting.md#a-node-hangs).
        return new Refused(RefusalReason.FailedPrecondition, "SET_ASIDE",
            $"{subject} has stopped {turn.Placement.NameOf(turn.Self)} twice, and is set aside there. Delete it{namespaceHint} with '{deleteCommand}'.");
    }

    /// <summary>
    /// Carries out the command if it deletes a quarantined workflow or schedule. The normal handler then finds it already deleted, and
    /// replies as it does to a repeated deletion.
    /// </summary>
    public void DeleteIfQuarantined(Command command, WorkflowId id)
    {
        if (Ids.Count == 0 || !IsDeletion(command) || FindQuarantinedRoot(command, id) != id) return;
        if (store.Find(id) is { } cells && turn.Placement.Acts(cells.Bucket)) WriteDeletion(cells, command is ScheduleCommand);
        if (store.Find(id) is null || IsDeleted(id)) Release(id);
    }

    /// <summary>Releases the quarantined entries that another owner has deleted.</summary>
    public void OnTick()
    {
        if (Ids.Count == 0) return;
        foreach (var id in Ids.Where(IsDeleted).ToList()) Release(id);
    }

    private static bool IsDeletion(Command command) => command is DeleteCommand or ScheduleCommand { Action: ScheduleAction.Delete };

    // Returns the quarantined top-level workflow of the command's subject, or null. A workflow in another namespace counts as nonexistent.
    private WorkflowId? FindQuarantinedRoot(Command command, WorkflowId id)
    {
        var cells = store.Find(id);
        var root = cells?.RootId ?? id;
        var isInNamespace = cells?.Submission is not { } submission || submission.Namespace == command.Subject.Namespace;
        return isInNamespace && Ids.Contains(root) ? root : null;
    }

    private void WriteDeletion(WorkflowCells cells, bool isSchedule)
    {
        if (isSchedule)
        {
            // An empty payload marks a schedule as deleted.
            writes.Write(new CellKey(cells.Id, CellKind.Schedule, default), CellPayloads.Empty);
            return;
        }

        foreach (var workflow in cells.OwningBucket!.Workflows.Where(workflow => workflow.RootId == cells.Id).ToList())
        {
            var tombstone = new TombstoneValue(workflow.Created, WorkflowState.Cancelled);
            writes.Write(new CellKey(workflow.Id, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));
        }
    }

    private bool IsDeleted(WorkflowId id) => store.Find(Buckets.BucketOf(id.Place))?.Tombstones.Find(id) is not null
        || store.Find(id)?.Find(CellKind.Schedule, default)?.Payload.Span.SequenceEqual(CellPayloads.Empty) == true;

    private void Release(WorkflowId id)
    {
        Ids.Remove(id);
        turn.Outbox.Notify(new OffenderDeleted(id));
    }

    private Offender Describe(WorkflowId id) => store.Find(id) is { Submission: { } submission } cells
        ? new Offender(id, submission.Namespace, StoredSchedule.Of(cells)?.Name ?? "")
        : new Offender(id, "", "");
}
