using Swim.Core.Contract.Journals;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>An acknowledged event is received once or listed. No later event or timeout overtakes it. An acknowledged cancel arrives.</summary>
internal sealed class EventsCountOnceChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    // Every node's clock is a little off.
    private const long SkewMs = 200;

    public override string Name => "EventsCountOnce";

    protected override string? OfDecision(MadeDecision made)
    {
        var received = ReceivedBy(made);
        if (received.Distinct().Count() < received.Count) return "receives an event again";
        if (Ledger.WasDeleted(made.Run)) return null;
        var run = Ledger.Runs.First(one => one.Id == made.Run);
        if (received.Except(run.Events.Select(static sent => sent.Id)).Any()) return "receives the event of another run";
        var stops = InputsOf(made).Any(static input => input.Kind == InputKind.Cancelled) ? run.Forces : run.Forces.Concat(run.Cancels);
        if (stops.FirstOrDefault(stop => made.Before?.At > stop.AcknowledgedAt && !MayBeLifted(run, stop, made)) is { } missed)
            return $"knows nothing of the {missed.Command.GetType().Name} that was acknowledged at {missed.AcknowledgedAt}";
        return First(
            from sent in run.Events
            where sent.Acknowledged?.At < made.At && !received.Contains(sent.Id)
            from input in made.Received
            where Overtakes(run, made, input, sent.Acknowledged!.Value)
            select $"has {input.Kind} for step {input.Step}, although {sent.Id} was acknowledged at {sent.Acknowledged!.Value.At}");
    }

    protected override string? OfRun(SubmittedRun run)
    {
        var told = ReceivedBy(Ledger.LastOf(run)).Concat(run.Status!.UnreceivedEvents.Select(static listed => listed.Id)).ToList();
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

    private static List<string> ReceivedBy(MadeDecision? head) =>
        [.. InputsOf(head).Where(static input => input.Kind == InputKind.Event).Select(static input => input.EventId)];

    private bool Overtakes(SubmittedRun run, MadeDecision made, DecisionInput input, (TimeSpan At, long TrueMs) acknowledged)
    {
        var skew = Ledger.Cluster.Skew + Ledger.Cluster.Stepped + TimeSpan.FromMilliseconds(SkewMs);
        if (input.Kind == InputKind.Event)
            return run.Events.Exists(other => other.Id == input.EventId && other.SentAt > acknowledged.At + skew);
        return input.Kind == InputKind.Due
            && made.OpeningOf(input.Step) is { Name.Length: > 0 } wait
            && acknowledged.TrueMs + skew.TotalMilliseconds < wait.DeadlineMs;
    }
}
