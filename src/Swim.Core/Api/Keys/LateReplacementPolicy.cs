using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Keys;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Decides what happens to a <c>Replace</c> call that arrives after a newer one with the same job key, as a row from an outbox can. If the
/// late call ran with its own arguments, it would overwrite the newer job's work with outdated data. If it were dropped, a job that reads
/// the database might never see the transaction that enqueued it. So it runs with the newer job's arguments.
/// </summary>
internal sealed class LateReplacementPolicy(TurnContext turn, CellStore store, KeyHistory history)
{
    /// <summary>Returns the submission with the newer job's document, input and headers, if that job has started or finished.</summary>
    public SubmitCommand WithNewestArguments(SubmitCommand submit)
    {
        if (history.FindNewerJob(submit) is not { } id || store.Find(id) is not { } newer || !Overrides(newer, submit)) return submit;
        if (WasCancelled(newer) || newer is { IsOpen: true, Phase: WorkflowPhase.Active, HasStarted: false }) return submit;

        // A planner of release 0.5 would not recognize a repetition of the call, because the job's ID has another content hash.
        if (LevelRequirements.CheckMembers(turn, LanguageLevel.OfJobControl) is not null) return submit;
        return submit with
        {
            Id = submit.Id with { Content = id.Content },
            Definition = newer.BytesOf(newer.Submission!.Definition)!.Value.ToArray(),
            Plan = newer.Find(CellKind.Plan, default) is { } plan ? newer.BytesOf(CellPayloads.Plan(plan))?.ToArray() : null,
            Input = newer.Input!.Value.ToArray(),
            Options = submit.Options! with { Headers = newer.Headers.ToArray() },
        };
    }

    /// <summary>Returns the newer job if a user has cancelled or deleted it. The late call must not bring that work back.</summary>
    public WorkflowId? FindWithdrawnSuccessor(SubmitCommand submit) =>
        history.FindNewerJob(submit) is { } id && (store.Find(id) is not { } newer || (Overrides(newer, submit) && WasCancelled(newer)))
            ? id
            : null;

    private static bool WasCancelled(WorkflowCells job) =>
        job.Cause is StopCause.Cancelled or StopCause.KeepEffects or StopCause.RolledBack;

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
