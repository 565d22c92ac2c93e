using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Sagas;

/// <summary>Shows how far the rollbacks of a top-level workflow are.</summary>
internal static class RollbackViews
{
    private const int MessageBytesMax = 1_024;

    /// <summary>Null where no saga with an effect is due.</summary>
    public static RollbackView? CountsOf(RunState run) => run.Effects?.Debts is { } debts && debts != default
        ? new RollbackView(debts.Undone, debts.Owed, debts.Failed, debts.Unknown)
        : null;

    /// <summary>Whoever follows a workflow is shown it at each change, so all effects are looked at only at its end.</summary>
    public static RollbackView WithEffects(RollbackView counts, WorkflowCells root, RunState run)
    {
        var book = run.Effects!;
        var effects = run.Outcome.IsTerminal()
            ? book.DueEffects.OrderBy(static effect => effect.Standing).ThenByDescending(static effect => effect.FirstClaim)
            : book.Failed.Where(id => book.IsDue(book.Find(id.Saga)!)).Select(id => book.Find(id)!);
        return counts with { Effects = [.. effects.Take(RollbackView.EffectsMax).Select(effect => Of(root, effect))] };
    }

    private static EffectView Of(WorkflowCells root, Effect effect)
    {
        var source = effect.Source!;
        var (code, message) = effect.Standing switch
        {
            EffectStanding.Failed => (effect.Failure!.Code, effect.Failure.Message),
            EffectStanding.Unknown when root.Relative(source.Workflow)?.StatusOf(source.Task)?.Detail.Failure is { } failure =>
                (failure.Code, CellPayloads.Clip(failure.Message, MessageBytesMax)),
            _ => ("", ""),
        };
        var undo = root.Undo(effect.Children.LastOrDefault())?.Id ?? default;
        return new EffectView(root.PathOf(effect), effect.Id.Key, effect.Standing, undo, code, message);
    }
}
