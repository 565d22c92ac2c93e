using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>After an acknowledged retry, the method is asked again. It is not told an old failure a second time.</summary>
internal sealed class RetriesContinueChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    private readonly HashSet<ulong> _failures = [];

    public override string Name => "RetriesContinue";

    // A request that is sent again gets the same reply, even if that is an error.
    protected override string? OfDecision(MadeDecision made) => First(
        from input in made.Received
        where made.FindMessage(input.Step) is null
        where input.Kind == InputKind.Failed && MethodJson.MarkOf(input) is > 0 and var mark && !_failures.Add(mark)
        select $"gets the failure of step {input.Step} again");

    protected override string? OfRun(SubmittedRun run) => First(
        from retry in run.Retries
        where retry.AcknowledgedAt is not null && !run.HasEndedWithoutCode && Ledger.LastOf(run)?.At < retry.SentAt
        select $"has not decided since the retry that was acknowledged at {retry.AcknowledgedAt}");
}
