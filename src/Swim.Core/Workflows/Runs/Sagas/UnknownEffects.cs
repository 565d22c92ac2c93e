using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Finds the effects that a successful workflow may have had without knowing it. No rollback would ever report them.</summary>
internal static class UnknownEffects
{
    public static IEnumerable<Effect> Of(WorkflowCells root) =>
        JournalViews.UnansweredStepsOf(root).Union(StrayMarks.UnansweredIn(root)).Union(OfLosers(root));

    // Returns the effects of the tasks that were running when another element won their race.
    private static IEnumerable<Effect> OfLosers(WorkflowCells root)
    {
        if (!RaceResolver.HasRaces(root) || root.Run is not { Outcome: WorkflowState.Succeeded, Effects: { } effects }) return [];
        return
            from saga in effects.Sagas
            where saga.Counts.Unknown > 0 && !effects.IsDue(saga)
            from effect in saga.Effects
            where effect is { Status: EffectStanding.Unknown, Source: { } source }
                && root.FindRelative(source.Workflow)?.StatusOf(source.Task)?.Detail.Failure.Code == FlowCodes.NotNeeded
            select effect;
    }
}
