using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Handles a <c>Replace</c> call that arrives after a newer one with the same job key, as a row from an outbox can. If the late call ran
/// with its own arguments, it would overwrite the newer job's work with outdated data. If it were dropped, a job that reads the database
/// might never see the transaction that enqueued it. So it runs with the newer job's arguments.
/// </summary>
internal sealed class LateReplacementPolicy(CellStore store, KeyHistory history)
{
    /// <summary>Returns the job of a newer call that overrides this one, or null if there is none.</summary>
    public NewerJob? FindNewerJob(SubmitCommand submit)
    {
        if (history.FindNewerJob(submit) is not { } id) return null;

        // An archived job has been loaded for this command, so a job that is missing was deleted.
        if (store.Find(id) is not { } newer) return new NewerJob(id, JobStage.Withdrawn);
        return Overrides(newer, submit) ? new NewerJob(id, StageOf(newer)) : null;
    }

    /// <summary>Returns the submission with the document, input and headers of a newer job.</summary>
    public SubmitCommand WithArgumentsOf(WorkflowId id, SubmitCommand submit)
    {
        var newer = store.Find(id)!;
        return submit with
        {
            Id = submit.Id with { Content = id.Content },
            Definition = newer.BytesOf(newer.Submission!.Definition)!.Value.ToArray(),
            Plan = newer.Find(CellKind.Plan, default) is { } plan ? newer.BytesOf(CellPayloads.Plan(plan))?.ToArray() : null,
            Input = newer.Input!.Value.ToArray(),
            Options = submit.Options! with { Headers = newer.Headers.ToArray() },
        };
    }

    private static JobStage StageOf(WorkflowCells newer) => newer switch
    {
        { Cause: StopCause.Cancelled or StopCause.KeepEffects or StopCause.RolledBack } => JobStage.Withdrawn,
        { IsOpen: true, Phase: WorkflowPhase.Active, HasStarted: false } => JobStage.Waiting,
        _ => JobStage.Started,
    };

    // Returns true if the newer job does the same work, and the late call's sender has the grants to run it.
    private bool Overrides(WorkflowCells newer, SubmitCommand submit)
    {
        if (newer is not { IsComplete: true, Definition: { } definition }) return false;

        // For a cancellation by key, only its `CancellationRecord` decides which calls it affects.
        if (CancellationRecord.Find(newer.OwningBucket!, newer.KeyPlace) is { } cancellation && newer.IsCancelledBy(cancellation))
            return false;
        var isSameWork = definition.Name == store.ParseDefinition(submit.Definition)?.Name || submit.Aliases.Contains(definition.Name);
        return isSameWork && OperationHandler.CheckGrants(submit.By, GuardedTools.Of(definition.Template ?? definition)) is null;
    }
}
