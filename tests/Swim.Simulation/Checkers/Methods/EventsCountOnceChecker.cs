using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>An acknowledged event is received once or listed. An acknowledged cancel arrives.</summary>
internal sealed class EventsCountOnceChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "EventsCountOnce";

    protected override string? OfDecision(MadeDecision made)
    {
        var received = made.ReceivedEventIds;
        if (received.Distinct().Count() < received.Count) return "receives an event again";
        if (Ledger.WasDeleted(made.Run)) return null;
        var run = Ledger.Runs.First(one => one.Id == made.Run);
        if (received.Except(run.ReceivableEvents.Select(static sent => sent.Id)).Any()) return "receives the event of another run";
        var cancels = run.Cancels.Where(cancel => !MayBeOlder(run, made, cancel));
        var stops = InputsOf(made).Any(static input => input.Kind == InputKind.Cancelled) ? run.Forces : run.Forces.Concat(cancels);
        return stops.FirstOrDefault(stop => made.Before?.At > stop.AcknowledgedAt && !MayBeLifted(run, stop, made)) is { } missed
            ? $"knows nothing of the {missed.Command.GetType().Name} that was acknowledged at {missed.AcknowledgedAt}"
            : null;
    }

    protected override string? OfRun(SubmittedRun run)
    {
        var discarded = run.Status!.DiscardedEvents.Select(static listed => listed.Id)
            .Where(id => run.Events.Exists(sent => sent.Id == id && sent.MayBeDiscarded));
        var told = (Ledger.LastOf(run)?.ReceivedEventIds ?? []).Union(discarded)
            .Concat(run.Status.UnreceivedEvents.Select(static listed => listed.Id)).ToList();
        return First(
            from sent in run.Events
            let times = told.Count(id => id == sent.Id)
            where times > 1 || (times == 0 && sent.Acknowledged is not null)
            select $"has received or listed {sent.Id} {times} times, which was acknowledged at {sent.Acknowledged?.At}");
    }

    // A retry reaches a child only after its acknowledgement, and force on a child that has ended does nothing.
    private static bool MayBeLifted(SubmittedRun run, SentAct stop, MadeDecision made) => run.Root.Retries.Exists(retry =>
        retry.SentAt < made.At && (!(retry.AcknowledgedAt < stop.SentAt) || (run.Parent is not null && stop.Command is ForceCancelCommand)));

    private static IEnumerable<DecisionInput> InputsOf(MadeDecision? head) => head?.Chain.SelectMany(static made => made.Request.Inputs) ?? [];

    // Inputs that piled up before a cancellation are delivered first, which can take several decisions.
    private bool MayBeOlder(SubmittedRun run, MadeDecision made, SentAct cancel)
    {
        var latest = cancel.AcknowledgedAt + TimeSpan.FromMilliseconds(SkewMsOf(run.Id));
        var latestMs = Ledger.Cluster.TrueMs - (Ledger.Cluster.Elapsed - latest)?.TotalMilliseconds;
        return made.Request.Inputs.All(input => input.Kind switch
        {
            InputKind.Event => run.ReceivableEvents.Any(sent => sent.Id == input.EventId && sent.SentTrueMs < latestMs),
            InputKind.Due => made.OpeningOf(input.Step).DeadlineMs < latestMs,
            _ when made.FindMessage(input.Step) is { } message => message.By.At < latest,
            _ => (Ledger.SourceOf(input)?.At ?? Ledger.DecisionOf(input)?.At) < latest,
        });
    }
}
