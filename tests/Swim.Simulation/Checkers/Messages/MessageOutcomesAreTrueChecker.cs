using System.Text;
using Swim.Core.Contract;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Messages;

/// <summary>
/// A sender sees the reply that the account has committed for its request, or the ID of the run or job that has its message. It sees any
/// other error only for a reason.
/// </summary>
internal sealed class MessageOutcomesAreTrueChecker(MessageLog log) : MessageChecker(log)
{
    public override string Name => "MessageOutcomesAreTrue";

    protected override string? OfDecision(MadeDecision made) => First(
        from input in made.Received
        let message = made.FindMessage(input.Step)
        where message is not null && !IsTrue(message, input)
        select Unexcused(message, $"sees {input.Kind} {TextOf(input)}{input.Code} {input.Message} for {message}"));

    private static string TextOf(DecisionInput input) => Encoding.UTF8.GetString(input.Json.Span).Trim('"');

    private bool IsTrue(MadeMessage message, DecisionInput outcome) => outcome switch
    {
        { Code: MessageDocuments.Declined or MessageDocuments.Unreadable } => IsReply(message, outcome),
        { Kind: InputKind.Failed } => IsJustified(message, outcome.Code),
        _ when message.Outgoing.IsRequest => IsReply(message, outcome),
        _ => (Log.RecipientOf(message)?.Runs.Select(static run => run.Id) ?? message.Jobs).Any(id => $"{id}" == TextOf(outcome)),
    };

    // Seeing a reply counts as carrying out its decision, so OneHistory notices one that isn't committed.
    private bool IsReply(MadeMessage request, DecisionInput outcome) => Ledger.DecisionOf(outcome) is { } replier
        && replier.Commands.Any(reply => reply.Kind == CommandKind.Reply
            && replier.FindEnd(reply.Step) is var (receiver, _) && Log.ReceivedBy(receiver)?.Origin == request
            && reply.Json.Span.SequenceEqual(outcome.Json.Span) && reply.Code == outcome.Code && reply.Message == outcome.Message);
}
