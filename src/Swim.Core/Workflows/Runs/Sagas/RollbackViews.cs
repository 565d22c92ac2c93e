using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the API's view of a top-level workflow's rollbacks: how many compensations (undos) are done, pending or failed, and which effects
/// they belong to. An effect is what one task did, and a saga is a set of effects that roll back together. A saga is due if it has to roll
/// back. A stray effect comes from a step that succeeded after its workflow method had abandoned it, so nothing compensates it.
/// </summary>
internal static class RollbackViews
{
    private const int MessageBytesMax = 1_024;

    /// <summary>
    /// Returns the counts, or null if there is no stray effect, and no saga with an effect is due. Stray effects count as pending.
    /// </summary>
    public static RollbackView? CountsOf(WorkflowCells root, RunState run)
    {
        if (run.Effects?.Counts is not { } counts) return null;
        if (run.Method is not null) counts = counts with { Pending = counts.Pending + JournalViews.StrayEffectsOf(root).Count() };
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
        var strays = JournalViews.StrayEffectsOf(root).Select(OfStray);
        var effects = run.Outcome.IsTerminal()
            // The statuses that need an operator come first. Within a status, the effect that started last comes first.
            ? tracker.DueEffects.OrderBy(static effect => effect.Status).ThenByDescending(static effect => effect.FirstClaim)
            : tracker.Failed.Where(id => tracker.IsDue(tracker.Find(id.Saga)!)).Select(id => tracker.Find(id)!);
        return counts with { Effects = [.. strays.Concat(effects.Select(effect => Of(root, effect))).Take(RollbackView.EffectsMax)] };
    }

    private static EffectView OfStray((WorkflowCells Run, Step Step, Step Through, Effect Effect) stray)
    {
        var (run, step, _, effect) = stray;
        var message = $"{step.Name}{MethodRunText.SourceSuffixOf(step)} succeeded after the method had given it up. "
            + "Settle it by hand, and use 'swim waive'.";
        return new(MethodRunText.PathOf(run, step.Number), effect.Id.Key, effect.Status, default, RollbackView.StrayCode, message);
    }

    private static EffectView Of(WorkflowCells root, Effect effect)
    {
        var source = effect.Source!;
        var (code, message) = effect.Status switch
        {
            EffectStanding.Failed => (effect.Failure!.Code, effect.Failure.Message),
            // The task has no successful result, so its effect may or may not have happened. The task's own error is shown.
            EffectStanding.Unknown when root.FindRelative(source.Workflow)?.StatusOf(source.Task)?.Detail.Failure is { } failure =>
                (failure.Code, CellPayloads.Clip(failure.Message, MessageBytesMax)),
            _ => ("", ""),
        };
        var undo = root.FindUndo(effect.AllUndos.LastOrDefault())?.Id ?? default;
        return new EffectView(root.PathOf(effect), effect.Id.Key, effect.Status, undo, code, message);
    }
}
