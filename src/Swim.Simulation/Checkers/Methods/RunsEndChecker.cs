using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>After the heal, each run whose key has this prefix ends as its last decision says.</summary>
internal sealed class RunsEndChecker(MethodLedger ledger, string prefix = "") : MethodChecker(ledger)
{
    public override string Name => "RunsEnd";

    protected override IEnumerable<SubmittedRun> Judged => Ledger.Runs.Where(run => run.Submit.Key.StartsWith(prefix, StringComparison.Ordinal));

    // Even a run whose history has forked must end.
    protected override bool IsExcused(SubmittedRun run) => (run.HasEnded || run.IsMissing) && base.IsExcused(run);

    protected override string? OfRun(SubmittedRun run)
    {
        if (!run.IsAnswered) return "is not accepted";
        if (run.IsMissing) return MayBeMissing(run) ? null : "is gone";
        if (run.View is not { } view) return "cannot be read";
        if (!run.HasEnded)
            return $"is {view.State}, its method {view.Tasks[^1].State} {view.Tasks[^1].Failure?.Message}, after {Ledger.HeadOf(run)}";
        if (run.Status is null || run.Journal is null) return "has no status or journal that can be read";
        if (Ledger.WasDeleted(run.Id)) return null;
        if (Ledger.HeadOf(run) is not { } head) return view.State == WorkflowState.Succeeded ? "has succeeded without a decision" : null;
        var isRight = head.Commands is [.., { EndsRun: true } end] && end.Kind == CommandKind.Return == (view.State == WorkflowState.Succeeded);
        return isRight ? null : $"is {view.State} {view.Tasks[^1].Failure?.Code}, which {head} does not say";
    }

    // Before its first decision, a run is only as durable as a job.
    private bool MayBeMissing(SubmittedRun run) =>
        Ledger.WasDeleted(run.Id)
        || (Ledger.HeadOf(run) is null
            && (!run.IsAcknowledged || (Ledger.Losses.HasLostDisk && Ledger.Cluster.Excuses.Use(Excuse.AllCopiesLost, run.Id))));
}
