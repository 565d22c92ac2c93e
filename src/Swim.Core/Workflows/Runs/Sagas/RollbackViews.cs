using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the API's view of a top-level workflow's rollbacks: how many compensations (undos) are done, pending or failed, and which effects
/// they belong to. An effect is what one task did, and a saga is a set of effects that roll back together. A saga is due if it has to roll
/// back. A stray effect is one that a successful workflow may not have used, and that nothing compensates.
/// </summary>
internal static class RollbackViews
{
    private const int MessageBytesMax = 1_024;
    private const string StrayAdvice = "Settle it by hand, and use 'swim waive'.";

    /// <summary>
    /// Returns the counts, or null if there is no stray effect, and no saga with an effect is due. Stray effects count as pending.
    /// </summary>
    public static RollbackView? CountsOf(WorkflowCells root, RunState run)
    {
        if (run.Effects?.Counts is not { } counts) return null;
        counts = counts with
        {
            Pending = counts.Pending + JournalViews.StrayEffectsOf(root).Count() + StrayMarks.UnresolvedIn(root).Count(),
            Unknown = counts.Unknown + UnknownEffects.Of(root).Count(),
        };
        return counts == default ? null : new RollbackView(counts.Undone, counts.Pending, counts.Failed, counts.Unknown);
    }

    /// <summary>
    /// Adds up to <c>RollbackView.EffectsMax</c> effects to the counts, starting with the stray effects. A finished workflow then lists the
    /// effects of all sagas that are due. An open workflow lists only the failed compensations, because watching clients get a view at
    /// every change.
    /// </summary>
    public static RollbackView WithEffects(RollbackView counts, WorkflowCells root, RunState run)
    {
        var tracker = run.Effects!;
        var strays = JournalViews.StrayEffectsOf(root).Select(OfStray)
            .Concat(StrayMarks.UnresolvedIn(root).Select(stray => OfMarked(root, stray.Effect, stray.Reason)))
            .Concat(UnknownEffects.Of(root).Select(effect => Of(root, effect, EffectStanding.Unknown)));
        var effects = run.Outcome.IsTerminal()
            // The statuses that need an operator come first. Within a status, the effect that started last comes first.
            ? tracker.DueEffects.OrderBy(static effect => effect.Status).ThenByDescending(static effect => effect.FirstClaim)
            : tracker.Failed.Where(id => tracker.IsDue(tracker.Find(id.Saga)!)).Select(id => tracker.Find(id)!);
        var views = strays.Concat(effects.Select(effect => Of(root, effect, effect.Status)));
        return counts with { Effects = [.. views.Take(RollbackView.EffectsMax)] };
    }

    private static EffectView OfStray((WorkflowCells Run, Step Step, Step Through, Effect Effect) stray)
    {
        var (run, step, _, effect) = stray;
        var cause = step.MayBeUnused
            ? "has lost a race, and the method may not have used it"
            : "succeeded after the method had given it up";
        var message = $"{step.Name}{MethodRunText.SourceSuffixOf(step)} {cause}. {StrayAdvice}";
        return new(MethodRunText.PathOf(run, step.Number), effect.Id.Key, effect.Status, default, RollbackView.StrayCode, message);
    }

    private static EffectView OfMarked(WorkflowCells root, Effect effect, StrayReason reason)
    {
        var cause = reason switch
        {
            StrayReason.CompensatedWinner => "It was compensated as the loser of a race, but its result may have been used after all.",
            StrayReason.ReplacedWinner => "It has won a race on one side of a partition, but the merge has chosen another winner.",
            StrayReason.FailedTask => "It has taken effect, but the workflow has continued without it, because it timed out or failed.",
            _ => "It ran on one side of a partition, in a branch that the other side didn't take.",
        };
        return new(root.PathOf(effect), effect.Id.Key, EffectStanding.Owed, default, RollbackView.StrayCode, $"{cause} {StrayAdvice}");
    }

    private static EffectView Of(WorkflowCells root, Effect effect, EffectStanding status)
    {
        var source = effect.Source!;
        var (code, message) = status switch
        {
            EffectStanding.Failed => (effect.Failure!.Code, effect.Failure.Message),
            // The task has no successful result, so its effect may or may not have happened. The task's own error is shown.
            EffectStanding.Unknown when root.FindRelative(source.Workflow)?.StatusOf(source.Task)?.Detail.Failure is { } failure =>
                (failure.Code, CellPayloads.Clip(failure.Message, MessageBytesMax)),
            _ => ("", ""),
        };
        var undo = root.FindUndo(effect.AllUndos.LastOrDefault())?.Id ?? default;
        return new EffectView(root.PathOf(effect), effect.Id.Key, status, undo, code, message);
    }
}
