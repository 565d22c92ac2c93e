using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Judges the effects of one call of a run that has ended, from its executions by tool.</summary>
internal sealed class CallBalance(MethodLedger ledger, SubmittedRun run, MadeCall call, ILookup<string, StepExecution> executions)
{
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(10);

    private readonly (MadeDecision In, DecisionInput End)? _told = ledger.LastOf(run)!.FindEnd(call.Step);

    private bool IsSuccessSeen => _told?.End.Kind == InputKind.Succeeded;

    // The method has gone on without the call's result, and the run has the rule that such a call is compensated.
    private bool IsLoser => run.Journal![0].CompensatesAbandoned && (!IsSuccessSeen
        || ledger.LastOf(run)!.Commands.Any(command => command.Kind == CommandKind.Unused && command.Step == call.Step));

    private bool MustBeUndone => IsLoser && !run.MayKeepEffects;

    private bool HasRunSucceeded => run.View!.State == WorkflowState.Succeeded;

    private bool IsListed => run.Status!.StrayEffects.Any(step => step.Step == call.Step);

    // The call of a method is also listed for the stray effects within it.
    private bool IsListedItself => IsListed && !HasStrayEffects(ledger.ChildOf(call));

    private RollbackView? Rollback => run.Root.View!.Facts?.Rollback;

    private StepExecution? Charge => executions[MethodDocuments.Charge].FirstOrDefault();

    private EffectStanding? Standing => Rollback?.Effects.FirstOrDefault(effect => effect.Key == Charge?.Key)?.Standing;

    // When the caller of the run was told that it has failed.
    private TimeSpan? RunFailedAt => run.Parent is var (parent, made) ? ledger.LastOf(parent)?.FindEnd(made.Step)?.In.At : null;

    public string? FindFault() => call.Name switch
    {
        _ when IsSuccessSeen && !IsLoser && IsListedItself => "is listed as stray although the method has its result",
        MethodDocuments.Method => OfWorkflow(ledger.ChildOf(call)?.View?.State == WorkflowState.Succeeded),
        _ when Charge is null => null,
        MethodDocuments.Flow => OfFlow(),
        _ when HasRunSucceeded => OfKeptCharge(),
        _ => OfDueCharge(IsSuccessSeen) ?? OfSeenUndo(MethodDocuments.Refund),
    };

    private bool HasStrayEffects(SubmittedRun? method) => method is not null
        && (method.Status?.StrayEffects.Count > 0 || ledger.Runs.Any(child => child.Parent?.Run == method && HasStrayEffects(child)));

    private bool HasSucceeded(string tool) => executions[tool].Any(static one => one.Attempt.Result!.Kind == AttemptOutcomeKind.Succeeded);

    private string? OfKeptCharge()
    {
        if (executions.Contains(MethodDocuments.Refund)) return IsLoser ? null : "was refunded";
        if (MustBeUndone && (IsSuccessSeen || IsListed)) return "was abandoned, and was not refunded";
        if (IsSuccessSeen || IsListed || !HasSucceeded(MethodDocuments.Charge)) return null;

        // A fault may have kept the success from every owner.
        var mayBeUnheard = executions[MethodDocuments.Charge].Where(static one => one.Attempt.Result!.Kind == AttemptOutcomeKind.Succeeded)
            .All(one => ledger.Cluster.Evidence.WasDisrupted(one.Attempt.Id, one.At + StepTimeMax));
        return mayBeUnheard && ledger.Cluster.Excuses.Use(Excuse.StoppedStepTookEffect, Charge!.Key)
            ? null
            : "has succeeded unseen, and is not listed";
    }

    private string? OfDueCharge(bool isKnown)
    {
        var isRefunded = executions[MethodDocuments.Refund].Any(refund => MethodJson.Hex(refund.Arguments["charge"]) == Charge!.Key);
        if (Standing is null) return run.MayKeepEffects && !isRefunded ? null : "is not shown";
        var needsRefund = Standing == EffectStanding.Undone || (Standing == EffectStanding.Unknown && isKnown);
        return needsRefund && !isRefunded ? $"is {Standing} without a refund" : null;
    }

    // Of a flow that was given up, the rollback shows whether it counts as a success.
    private string? OfFlow()
    {
        if (IsSuccessSeen || (_told is null && Standing is null && HasSucceeded(MethodDocuments.Work)))
            return executions.Contains(MethodDocuments.Refund) ? "has succeeded, and was refunded" : OfWorkflow(hasSucceeded: true);
        var hasCharged = _told is var (_, end) && ledger.SourceOf(end)?.Tool == MethodDocuments.Work;
        return OfDueCharge(hasCharged) ?? OfWorkflow(hasSucceeded: false) ?? (hasCharged ? OfOrder(MethodDocuments.Refund, _told?.In.At) : null);
    }

    private string? OfWorkflow(bool hasSucceeded)
    {
        var isRevoked = executions.Contains(MethodDocuments.Revoke);
        if (!hasSucceeded || !call.HasUndo) return isRevoked || IsListedItself ? "is undone or listed without a success" : null;
        if (HasRunSucceeded && IsLoser) return isRevoked || !MustBeUndone ? null : "was abandoned, and was not undone";
        if (HasRunSucceeded) return isRevoked ? "was undone" : IsSuccessSeen || IsListed ? null : "has succeeded unseen, and is not listed";
        if (isRevoked) return OfSeenUndo(MethodDocuments.Revoke);
        return Rollback?.Failed > 0 || run.MayKeepEffects ? null : "has succeeded, and was not undone";
    }

    private string? OfSeenUndo(string tool)
    {
        if (!IsSuccessSeen) return null;
        return executions[tool].Any(undo => MethodJson.Hex(undo.Arguments["receipt"]) != MethodJson.MarkOf(_told!.Value.End))
            ? "was undone with another result than the method has seen"
            : OfOrder(tool, RunFailedAt);
    }

    private string? OfOrder(string undo, TimeSpan? toldAt) =>
        executions[undo].FirstOrDefault()?.At > toldAt ? $"was undone only after a caller had heard of the failure at {toldAt}" : null;
}
