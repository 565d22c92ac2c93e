using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>After the heal, each run whose key has this prefix ends as its last decision says.</summary>
internal sealed class RunsEndChecker(MethodLedger ledger, string prefix = "") : MethodChecker(ledger)
{
    public override string Name => "RunsEnd";

    protected override IEnumerable<SubmittedRun> Judged => Ledger.Runs.Where(run => run.Submit.Key.StartsWith(prefix, StringComparison.Ordinal));

    // Even a run whose history has forked must end.
    protected override bool IsExcused(SubmittedRun run) => (run is { HasEnded: true, IsHalted: false } || run.IsMissing) && base.IsExcused(run);

    protected override string? OfRun(SubmittedRun run)
    {
        if (!run.IsAnswered) return "is not accepted";
        if (run.Parent is not null && Ledger.WasDeleted(run.Id)) return null;
        if (run.Retries.Concat(run.Forces).FirstOrDefault(static act => act.Answer is null) is { } open) return $"gets no answer to {open}";
        if (run.IsMissing) return MayBeMissing(run) ? null : "is gone";
        if (run.View is not { } view) return "cannot be read";
        if (!run.HasEnded)
            return $"is {view.State}, its method {view.Tasks[^1].State} {view.Tasks[^1].Failure?.Message}, after {Ledger.HeadOf(run)}";
        if (run.Status is null || run.Journal is null) return "has no status or journal that can be read";
        if (run.IsHalted) return "is halted by a fork";
        return Ledger.WasDeleted(run.Id) ? null : OfEnd(run, view);
    }

    protected override string? OfDeletedRun(SubmittedRun run) => Judged.Contains(run) ? OfEnd(run, run.View!) : null;

    private string? OfEnd(SubmittedRun run, WorkflowView view)
    {
        var hasSucceeded = view.State == WorkflowState.Succeeded;
        if (run.Parent is var (parent, call) && Ledger.LastOf(parent)?.FindEnd(call.Step)?.End.Kind is { } told
            && told == InputKind.Succeeded != hasSucceeded)
            return $"is {view.State}, and its caller was told {told}";
        if (Ledger.LastOf(run) is not { } head) return hasSucceeded ? "has succeeded without a decision" : null;
        var isRight = run.HasEndedWithoutCode
            ? run.MayBeForced && head.End is null && !hasSucceeded
            : head.End is { } end && (end.Kind == CommandKind.Return && (!head.Continues || head.HasSuccessor)) == hasSucceeded;
        return isRight ? null : $"is {view.State} {view.Tasks[^1].Failure?.Code}, which {head} does not say";
    }

    // Before its first decision, a run is only as durable as a job.
    private bool MayBeMissing(SubmittedRun run) =>
        Ledger.WasDeleted(run.Id)
        || (Ledger.HeadOf(run) is null
            && (!run.IsAcknowledged
                || (Ledger.Cluster.Evidence.LostAllCopies(run.Id) && Ledger.Cluster.Excuses.Use(Excuse.AllCopiesLost, run.Id))));
}
