using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>Specifies which owners get a write at once. The others get it in their next batch. Higher values include lower ones.</summary>
internal enum PushUrgency : byte
{
    /// <summary>Nobody waits for the write.</summary>
    None,

    /// <summary>Enough owners for durability level K and for a majority.</summary>
    Quorum,

    /// <summary>Every acting owner.</summary>
    AllOwners,
}

/// <summary>Classifies this node's writes by who may be waiting for them. Only the kinds that are listed here can be deferred.</summary>
internal static class PushUrgencies
{
    public static PushUrgency Of(AckLevel level) => level == AckLevel.All ? PushUrgency.AllOwners : PushUrgency.Quorum;

    public static PushUrgency Of(DeltaFrame frame, CellStore store)
    {
        var (urgency, workflow) = (PushUrgency.None, (WorkflowCells?)null);
        for (var index = 0; index < frame.Cells.Count && urgency != PushUrgency.AllOwners; index++)
        {
            var cell = frame.Cells[index];
            if (workflow?.Id != cell.Key.Workflow) workflow = store.Find(cell.Key.Workflow);
            if (Of(cell, workflow) is var ofCell && ofCell > urgency) urgency = ofCell;
        }

        return urgency;
    }

    private static PushUrgency Of(Cell cell, WorkflowCells? workflow)
    {
        if (cell.Key.Kind == CellKind.Tombstone) return PushUrgency.Quorum;

        // Schedules and other rare writes gain nothing from batching.
        if (workflow is not { Definition: { } definition, Submission: { } submission }) return PushUrgency.AllOwners;
        if (definition.Consistency == WorkflowConsistency.Majority) return PushUrgency.AllOwners;
        if (cell.Key.Kind == CellKind.Status && IsAtMostOnce(definition, cell.Key.Subkey.A)) return Of(submission.Ack);

        // A method's steps are confirmed together with its next decision, and a commit mark only repeats what the votes have shown.
        var isBetweenDecisions = cell.Key.Kind == CellKind.CommitMarker
            || (workflow.Lineage is not null && workflow.Root?.Definition?.Kind == WorkflowKind.Method);
        var isClaim = cell is { Key.Kind: CellKind.Status, Status.State: TaskState.Claimed or TaskState.Running };
        return isBetweenDecisions || isClaim ? PushUrgency.None : Of(submission.Ack);
    }

    private static bool IsAtMostOnce(WorkflowDefinition definition, ulong task) =>
        task >= (ulong)definition.Tasks.Count || definition.Tasks[(int)task].AtMostOnce;
}
