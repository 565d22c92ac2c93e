using Swim.Core.Contract;
using Swim.Simulation.Checkers.Methods;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Entities;

/// <summary>
/// All replies to a request are equal, and come from a decision that stays in the journal. After the heal, every call gets a final
/// response.
/// </summary>
internal sealed class RepliesStandChecker(MethodLedger ledger, IReadOnlyList<Entity> entities) : MethodChecker(ledger)
{
    public override string Name => "RepliesStand";

    public override void Look(Simulator cluster)
    {
        base.Look(cluster);
        foreach (var request in entities.SelectMany(static entity => entity.Messages))
        {
            if (request is { Replies.Count: > 0, TakenBy: { } run }) Note(run.Id, $"{request} for {run}", OfReplies(request, run));
        }
    }

    public override string? FindViolation(Simulator cluster) => base.FindViolation(cluster)
        ?? First(entities.Select(static entity => entity.PendingCalls > 0 ? $"a call to {entity} gets no final response" : null));

    protected override string? OfRun(SubmittedRun run) => First(
        from request in (run as EntityRun)?.Entity.Messages ?? []
        from reply in request.Replies
        let made = Ledger.FindDecision(MethodJson.MarkOf(reply))
        where made?.Run == run.Id && run.Journal!.All(stored => stored.Id != made.Request.Id)
        select $"has replied to {request} in {made} which is not in its journal");

    private static bool AreEqual(RequestReply one, RequestReply other) =>
        one.Json.Span.SequenceEqual(other.Json.Span) && one.Code == other.Code && one.Message == other.Message;

    private string? OfReplies(EntityMessage request, EntityRun run)
    {
        var reply = request.Replies[0];
        if (!request.Replies.TrueForAll(other => AreEqual(reply, other))) return "has got different replies";
        var made = Ledger.FindDecision(MethodJson.MarkOf(reply));
        var isMade = made?.Commands.Any(command => command.Kind == CommandKind.Reply
            && made.FindEnd(command.Step)?.End.EventId == request.Id
            && AreEqual(reply, new RequestReply(command.Json, command.Code, command.Message)));
        if (isMade != true) return "has got a reply that no decision has made to it";

        // A later run remembers the ID of a request, but not the reply of a deleted run.
        if (request.HasCustomId && Ledger.WasDeleted(made!.Run)) return null;

        // A manual retry reopens a run that has finished without replying.
        return request.WasUnanswered && run.Entity.Runs.TrueForAll(static other => other.Retries.Count == 0)
            ? "has got both a reply and NO_REPLY"
            : null;
    }
}
