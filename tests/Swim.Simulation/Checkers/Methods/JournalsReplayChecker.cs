using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Each journal replays to its stored commands. Each input is for an open step, and tells what has happened to that step.</summary>
internal sealed class JournalsReplayChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    public override string Name => "JournalsReplay";

    public override void Look(Simulator cluster)
    {
        base.Look(cluster);
        foreach (var (run, why) in Ledger.ReplayFaults) Note(run, run, $"is blocked on a worker: {why}");
    }

    protected override string? OfDecision(MadeDecision made) =>
        made.Received.Where(input => !IsTrue(made, input))
            .Select(static input => $"has a false {input.Kind} for step {input.Step}").FirstOrDefault();

    protected override string? OfRun(SubmittedRun run)
    {
        try
        {
            var instance = new MethodInstance();
            foreach (var stored in run.Journal!) instance.Replay(stored);
            return null;
        }
        catch (InvalidDataException fault)
        {
            return $"does not replay: {fault.Message}";
        }
    }

    private CommandKind? EndOfChild(MadeDecision made, DecisionInput input) =>
        Ledger.DecisionOf(input) is { } last && Ledger.Find(last.Run)?.Parent?.Call is { } call
        && call.Step == input.Step && made.Chain.Contains(call.By)
            ? last.End?.Kind
            : null;

    private bool WasSent(MadeDecision made, string name, DecisionInput signal)
    {
        var run = Ledger.Find(made.Run) as EntityRun;
        var sent = run?.Entity.Messages.Find(message => message.Id == signal.EventId);
        var payload = sent?.Origin?.Json ?? CanonicalJson.Write(signal.EventId);
        return name == (run is null ? MethodDocuments.Approval : sent?.Name) && signal.Json.Span.SequenceEqual(payload.Span);
    }

    private bool IsTrue(MadeDecision made, DecisionInput input)
    {
        var opening = made.OpeningOf(input.Step);
        return input.Kind switch
        {
            // MessageOutcomesAreTrue checks what these inputs say.
            _ when opening.Kind == CommandKind.Send => input.Kind is InputKind.Succeeded or InputKind.Failed,
            InputKind.Succeeded when opening.Name == MethodDocuments.Method => EndOfChild(made, input) == CommandKind.Return,
            InputKind.Failed when Ledger.DecisionOf(input) is not null => EndOfChild(made, input) == CommandKind.Fail,
            InputKind.Succeeded => Ledger.SourceOf(input) is { } source && JsonNode.DeepEquals(source.Arguments, MethodJson.Read(opening.Json)),
            InputKind.Failed => opening.Kind == CommandKind.Call,
            InputKind.Due => opening.DeadlineMs > 0 && opening.DeadlineMs <= made.Request.TimeMs,
            _ => WasSent(made, opening.Name, input),
        };
    }
}
