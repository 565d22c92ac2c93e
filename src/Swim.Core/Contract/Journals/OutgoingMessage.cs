using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// What a workflow method sends to another workflow in its namespace: a signal, a request, or only the submission that starts it. The
/// <c>DecisionCommand</c> that holds the message has the signal's payload, or else the submission's input.
/// </summary>
/// <param name="Signal">The signal's name. It is empty if the message only starts a workflow.</param>
/// <param name="Key">The job key of the recipient, or an empty string.</param>
internal sealed record OutgoingMessage(string Signal, string Key)
{
    private const int Fields = 8;

    /// <summary>True if the sender waits for the reply to the signal.</summary>
    public bool IsRequest { get; init; }

    /// <summary>The recipient's ID, or null if the message has a key or starts a workflow.</summary>
    public WorkflowId? Recipient { get; init; }

    /// <summary>
    /// The canonical definition to submit, or empty if the recipient must exist. A message with a signal submits it only if its key is
    /// free.
    /// </summary>
    public ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>The input of the workflow that a message with a signal starts.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>The options of the submission, or null. A signal carries its headers too.</summary>
    public SubmissionOptions? Options { get; init; }

    /// <inheritdoc cref="SubmitCommand.Aliases"/>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    public bool HasSignal => Signal.Length > 0;

    public bool StartsWorkflow => !Definition.IsEmpty;

    /// <summary>Identifies the recipient by its ID or key. It is null for a new workflow without a key.</summary>
    public ulong? RecipientHash =>
        Recipient is { } id ? StableHash.Of(id.Place, id.Content) : Key.Length > 0 ? StableHash.Of(Key) : null;

    public static void Write(ref MessagePackWriter writer, OutgoingMessage message)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(message.Signal);
        writer.Write(message.Key);
        writer.Write(message.IsRequest);
        writer.WriteId(message.Recipient ?? default);
        writer.Write(message.Definition.Span);
        writer.Write(message.Input.Span);
        writer.WriteOptional(message.Options, SubmissionOptions.Write);
        writer.WriteTexts(message.Aliases);
    }

    public static OutgoingMessage Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields,
        static (ref from) => Validate(new(from.ReadText(JournalLimits.TextBytesMax), from.ReadText(JournalLimits.TextBytesMax))
        {
            IsRequest = from.ReadBoolean(),
            Recipient = from.ReadId().OrNull(),
            Definition = from.ReadBinary(JournalLimits.DecisionBytesMax),
            Input = from.ReadBinary(JournalLimits.DecisionBytesMax),
            Options = from.ReadOptional(SubmissionOptions.Read),
            Aliases = from.ReadTexts(),
        }));

    private static OutgoingMessage Validate(OutgoingMessage message)
    {
        Malformed.ThrowUnless(message.HasSignal ? message.RecipientHash is not null : message.StartsWorkflow, "a message has a recipient");
        return message;
    }
}
