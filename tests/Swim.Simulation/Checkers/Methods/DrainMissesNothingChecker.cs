using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>
/// A method that finishes on an empty poll has received every acknowledged signal. No method receives a signal that an operator has
/// discarded, or one whose sender was told that the run had ended.
/// </summary>
internal sealed class DrainMissesNothingChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "DrainMissesNothing";

    protected override string? OfRun(SubmittedRun run)
    {
        if (Ledger.LastOf(run) is not { } last) return null;
        var received = last.ReceivedEventIds;
        var hasDrained = last.EndsDrain;
        return First(run.Events.Select(sent => (sent, IsReceived: received.Contains(sent.Id)) switch
        {
            ({ IsDiscarded: true }, true) when !WasDiscardedByMethod(sent) => $"has received {sent.Id}, which was discarded",

            // A manual retry reopens the run, which may then receive a repeated or stored signal.
            ({ WasTooLate: true }, true) when run.Root.Retries.Count == 0 => $"has received {sent.Id}, which was rejected as too late",
            ({ Acknowledged: not null, MayBeDiscarded: false }, false) when hasDrained => $"has drained its signals, but missed {sent.Id}",
            _ => null,
        }));
    }

    // Such a signal was delivered, and an operator's request to discard it succeeds as a duplicate.
    private bool WasDiscardedByMethod(SentEvent sent) => Ledger.CarriedOut.Exists(made =>
        made.Request.Inputs is [{ Kind: InputKind.Event } input, ..] && input.EventId == sent.Id
        && made.Commands.Any(command => command.Kind == CommandKind.Cancel && command.Step == input.Step));
}
