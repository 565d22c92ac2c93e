using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Specifies why an effect of a successful workflow needs an operator.</summary>
internal enum StrayReason : byte
{
    /// <summary>The effect was compensated as the loser of a race that it has won after all.</summary>
    CompensatedWinner = 1,

    /// <summary>The effect's element has won a race, but the merge has chosen another winner.</summary>
    ReplacedWinner = 2,

    /// <summary>The effect belongs to a branch that only one side of a partition has taken.</summary>
    SplitBranch = 3,

    /// <summary>The effect happened only in a child workflow that a merge has replaced with the other side's child.</summary>
    DisplacedChild = 4,

    /// <summary>The saga has tolerated the failure of the effect's task, but an attempt has succeeded late or has never answered.</summary>
    FailedTask = 5,
}

/// <summary>Reads the <c>StrayEffect</c> cells, which <c>StrayEffectReporter</c> writes.</summary>
internal static class StrayMarks
{
    public static CellKey KeyOf(WorkflowCells root, Effect effect, StrayReason reason) =>
        new(root.Id, CellKind.StrayEffect, new Subkey(effect.Id.Saga, effect.Id.Key, (ulong)reason));

    /// <summary>Returns the marked effects of a successful top-level workflow that neither a waiver nor a rollback has settled.</summary>
    public static IEnumerable<(Effect Effect, StrayReason Reason)> UnresolvedIn(WorkflowCells root) =>
        MarkedIn(root).Where(static stray => stray.Reason != StrayReason.FailedTask || stray.Effect.HasSucceeded);

    /// <summary>Returns the effects of failed tasks that are unsettled in the same way, but aren't known to have happened.</summary>
    public static IEnumerable<Effect> UnansweredIn(WorkflowCells root) =>
        from stray in MarkedIn(root)
        where stray is { Reason: StrayReason.FailedTask, Effect.HasSucceeded: false }
        select stray.Effect;

    /// <summary>Returns true if the effect's task has failed, although an attempt has succeeded, or the last one never answered.</summary>
    public static bool IsOfFailedTask(WorkflowCells root, Effect effect) => effect.Status is EffectStanding.Owed or EffectStanding.Unknown
        && StatusesOf(root, effect).All(static status => status?.State is TaskState.Failed or TaskState.Cancelled)
        && (effect.HasSucceeded || StatusesOf(root, effect).Any(static status => AttemptEndValue.IsCutOff(status!.Detail.Failure.Code)));

    /// <summary>Returns true if every attempt of the effect ran within a child that another child of the same round has replaced.</summary>
    public static bool IsDisplaced(WorkflowCells root, Effect effect) =>
        effect.Attempts.All(attempt => root.FindRelative(attempt.Workflow)?.SelfAndAncestors().Any(IsDisplaced) == true);

    private static bool IsDisplaced(WorkflowCells child) => child is { Lineage: { } lineage, IsStep: false }
        && child.Parent?.ChildOf(lineage.Task) is { } current && current != child && current.Lineage!.Round == lineage.Round;

    private static IEnumerable<TaskStatus?> StatusesOf(WorkflowCells root, Effect effect) =>
        effect.Attempts.Select(attempt => root.FindRelative(attempt.Workflow)?.StatusOf(attempt.Task));

    // A manual retry, or the rest of a merge, can show that the workflow has used a marked effect after all.
    private static IEnumerable<(Effect Effect, StrayReason Reason)> MarkedIn(WorkflowCells root)
    {
        if (!root.MayHave(CellKind.StrayEffect) || root.Run is not { Outcome: WorkflowState.Succeeded, Effects: { } effects }) return [];
        var marked =
            from cell in root.OfKind(CellKind.StrayEffect)
            let effect = effects.Find(new EffectId(cell.Key.Subkey.A, cell.Key.Subkey.B))
            let reason = (StrayReason)cell.Key.Subkey.C
            where effect is not null && reason switch
            {
                StrayReason.CompensatedWinner => !effect.IsWaived,
                _ when effects.IsDue(effects.Find(effect.Id.Saga)!) => false,
                StrayReason.FailedTask => IsOfFailedTask(root, effect),
                _ => effect.Status == EffectStanding.Owed && (reason != StrayReason.DisplacedChild || IsDisplaced(root, effect)),
            }
            select (Effect: effect, Reason: reason);
        return marked.DistinctBy(static stray => stray.Effect);
    }
}
