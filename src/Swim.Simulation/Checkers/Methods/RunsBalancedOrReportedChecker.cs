using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Each charge of a run is kept, refunded or listed. A refund gets the result that the method has seen.</summary>
internal sealed class RunsBalancedOrReportedChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "RunsBalancedOrReported";

    protected override string? OfRun(SubmittedRun run)
    {
        var executions = Ledger.Executions.FindAll(execution => execution.MadeBy?.Run == run.Id);
        if (executions.Exists(static execution => execution.Attempt.End is null)) return "has a handler that still runs";
        var results = Ledger.HeadOf(run)?.Chain.SelectMany(static made => made.Received).Where(static end => end.Kind == InputKind.Succeeded);
        var received = results?.Select(Ledger.SourceOf).ToList() ?? [];
        var refunds = executions.ToLookup(static execution => MethodJson.Hex(execution.Arguments["charge"]));
        return First(
            from charge in executions
            where charge.Tool == MethodDocuments.Charge
            let seen = received.Find(source => source?.Key == charge.Key)
            let wrong = run.View!.State == WorkflowState.Succeeded
                ? OfSuccess(run, charge, seen, refunds.Contains(charge.Key))
                : OfFailure(run, charge, seen, [.. refunds[charge.Key]])
            where wrong is not null
            select $"is {run.View!.State}, and {charge} {wrong}");
    }

    private static string? OfFailure(SubmittedRun run, StepExecution charge, StepExecution? seen, List<StepExecution> refunds)
    {
        var shown = run.View!.Facts?.Rollback?.Effects.FirstOrDefault(effect => effect.Key == charge.Key)?.Standing;
        if (shown is null) return "is not shown";
        var needsRefund = shown == EffectStanding.Undone || (shown == EffectStanding.Unknown && seen is not null);
        if (refunds.Count == 0) return needsRefund ? $"is {shown} without a refund" : null;
        return seen is not null && refunds.Exists(refund => MethodJson.Hex(refund.Arguments["receipt"]) != seen.Receipt)
            ? "was refunded with another result than the method has seen"
            : null;
    }

    private string? OfSuccess(SubmittedRun run, StepExecution charge, StepExecution? seen, bool isRefunded)
    {
        if (isRefunded) return "was refunded";
        var isListed = run.Status!.StrayEffects.Any(step => step.Child == charge.Attempt.Id.Workflow);
        if (seen is not null) return isListed ? "is listed as stray although the method has its result" : null;
        if (isListed || charge.Attempt.End!.Kind != AttemptOutcomeKind.Succeeded) return null;

        // A fault may have kept the success from every owner.
        return Ledger.Cluster.Faults.Count > 0 && Ledger.Cluster.Excuses.Use(Excuse.StoppedStepTookEffect, charge.Key)
            ? null
            : "has succeeded unseen, and is not listed";
    }
}
