using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Signals and deadlines reach a method in the order in which they happened, however late the method waits for them.</summary>
internal sealed class EarlierWinsChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "EarlierWins";

    protected override string? OfDecision(MadeDecision made)
    {
        if (Ledger.WasDeleted(made.Run) || Ledger.Find(made.Run) is not { } run) return null;
        var skewMs = SkewMsOf(run.Id);
        var waits = OpenWaitsOf(made);
        var received = made.ReceivedEventIds;
        var pending = run.Events.FindAll(sent => sent.Acknowledged?.At < made.At && !sent.MayBeDiscarded && !received.Contains(sent.Id));
        return First(made.Received.Select(input => input.Kind switch
        {
            InputKind.Event when run.Events.Find(sent => sent.Id == input.EventId) is { } sent => OfSignal(sent, waits, pending, skewMs),
            InputKind.Due when waits.Exists(static wait => wait.Name.Length > 0) => OfDeadline(made.OpeningOf(input.Step), pending, skewMs),
            _ => null,
        }));
    }

    // A wait that is opened and cancelled within the decision has lost a race against a later input of that decision.
    private static List<DecisionCommand> OpenWaitsOf(MadeDecision made)
    {
        var earlier = made.Before?.Chain.ToList() ?? [];
        var closed = earlier.SelectMany(static one => one.Request.Inputs.Select(static input => input.Step).Concat(CancelledBy(one)));
        return
        [
            .. earlier.SelectMany(WaitsOf).ExceptBy(closed, static wait => wait.Step),
            .. WaitsOf(made).IntersectBy(CancelledBy(made), static wait => wait.Step).Where(static wait => wait.DeadlineMs == 0),
        ];
    }

    private static IEnumerable<DecisionCommand> WaitsOf(MadeDecision made) =>
        made.Commands.Where(static command => command.Kind == CommandKind.Wait);

    private static IEnumerable<int> CancelledBy(MadeDecision made) =>
        made.Commands.Where(static command => command.Kind == CommandKind.Cancel).Select(static command => command.Step);

    private static string? OfSignal(SentEvent sent, List<DecisionCommand> waits, List<SentEvent> pending, long skewMs)
    {
        if (AcknowledgedBefore(sent.SentTrueMs, pending, skewMs) is { } older) return $"receives {sent.Id} before the older {older.Id}";
        return waits.Find(wait => wait is { IsPoll: false, DeadlineMs: > 0 } && wait.DeadlineMs + skewMs < sent.SentTrueMs) is { } expired
            ? $"receives {sent.Id}, which was sent after the deadline of step {expired.Step}"
            : null;
    }

    private static string? OfDeadline(DecisionCommand expired, List<SentEvent> pending, long skewMs) =>
        AcknowledgedBefore(expired.DeadlineMs, pending, skewMs) is { } sent
            ? $"lets step {expired.Step} expire, although {sent.Id} was acknowledged before its deadline"
            : null;

    private static SentEvent? AcknowledgedBefore(long timeMs, List<SentEvent> pending, long skewMs) =>
        pending.Find(sent => sent.Acknowledged!.Value.TrueMs + skewMs < timeMs);
}
