using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Specifies why an effect of a successful workflow needs an operator after a merge.</summary>
internal enum StrayReason : byte
{
    /// <summary>The effect was compensated as the loser of a race that it has won after all.</summary>
    CompensatedWinner = 1,

    /// <summary>The effect's element has won a race, but the merge has chosen another winner.</summary>
    ReplacedWinner = 2,

    /// <summary>The effect belongs to a branch that was stopped, because the workflow had succeeded without it.</summary>
    StoppedBranch = 3,
}

/// <summary>Reads the <c>StrayEffect</c> cells, which <c>StrayEffectReporter</c> writes.</summary>
internal static class StrayMarks
{
    public static CellKey KeyOf(WorkflowCells root, Effect effect, StrayReason reason) =>
        new(root.Id, CellKind.StrayEffect, new Subkey(effect.Id.Saga, effect.Id.Key, (ulong)reason));

    /// <summary>Returns the marked effects of a successful top-level workflow that neither a waiver nor a rollback has settled.</summary>
    public static IEnumerable<(Effect Effect, StrayReason Reason)> UnresolvedIn(WorkflowCells root)
    {
        if (!root.MayHave(CellKind.StrayEffect) || root.Run is not { Outcome: WorkflowState.Succeeded, Effects: { } effects }) return [];
        var marked =
            from cell in root.OfKind(CellKind.StrayEffect)
            let effect = effects.Find(new EffectId(cell.Key.Subkey.A, cell.Key.Subkey.B))
            let reason = (StrayReason)cell.Key.Subkey.C
            where effect is not null && (reason == StrayReason.CompensatedWinner
                ? !effect.IsWaived
                : effect.Status == EffectStanding.Owed && !effects.IsDue(effects.Find(effect.Id.Saga)!))
            select (Effect: effect, Reason: reason);
        return marked.DistinctBy(static stray => stray.Effect);
    }
}
