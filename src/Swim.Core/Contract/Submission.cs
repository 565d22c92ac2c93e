using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>
/// Stores a new workflow. The node that received the request has already validated the definition and computed the ID. The reply is
/// <c>Submitted</c>.
/// </summary>
/// <param name="Id">The workflow's ID, which determines its bucket and therefore its owners.</param>
/// <param name="Namespace">The namespace, which is never empty.</param>
/// <param name="Key">The idempotency key, or an empty string if there is none.</param>
/// <param name="Definition">The definition in canonical form, at most <c>WorkflowLimits.DefinitionBytesMax</c> bytes.</param>
/// <param name="Input">A JSON value in UTF-8. It is empty if there is no input.</param>
/// <param name="Ack">The durability to wait for. If it isn't reached within a second, the reply reports the level that was reached.</param>
internal sealed record SubmitCommand(
    WorkflowId Id, string Namespace, string Key, ReadOnlyMemory<byte> Definition, ReadOnlyMemory<byte> Input, AckLevel Ack)
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>
    /// The compiled definition, in canonical form. It is empty if it equals <c>Definition</c>, and is used only for a document that has a
    /// <c>$level</c>.
    /// </summary>
    public ReadOnlyMemory<byte> Plan { get; init; }

    /// <summary>The submitter's W3C <c>traceparent</c>, a space and its <c>tracestate</c>, or an empty string.</summary>
    public string Trace { get; init; } = "";

    /// <summary>The time zone of the schedule that submits the workflow, or null.</summary>
    public RunZone? Zone { get; init; }

    /// <summary>The key rule, headers and other options, or null if the submission has none.</summary>
    internal SubmissionOptions? Options { get; init; }

    /// <summary>
    /// Calls with the same job key are ordered by their <c>CallId</c>. This is true if the caller has only just generated that ID, and so
    /// can repeat the call with another ID if the owner finds it out of order.
    /// </summary>
    internal bool IsNewCall { get; init; }

    /// <summary>
    /// Other workflow names that count as the same job, when an unfinished workflow already has this submission's reusable key.
    /// </summary>
    internal IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The workflow whose handler or method is making this submission, or null.</summary>
    internal WorkflowId? EnqueuedBy { get; init; }

    /// <summary>The hash of the idempotency key, which selects the key's bucket.</summary>
    internal ulong KeyPlace => WorkflowId.PlaceOf(Namespace, Key);

    internal bool HasUserKey => GeneratedKeyPrefixes.IsUserKey(Key, Options?.IsKeyGuarded == true);

    /// <summary>The size limit for <see cref="Trace"/>, in bytes.</summary>
    public const int TraceBytesMax = 1_024;

    // A submission gets one extra second of transfer time for each 8 KiB beyond its first 8 KiB, up to 10 seconds.
    private const int InstantBytes = 8 << 10;
    private const int SlowLinkBytesPerSecond = 8 << 10;
    private const int TransferSecondsMax = 10;

    internal override bool IsRead => false;

    internal override int RequiredLevel => CanonicalWorkflow.LevelOf(Definition.Span);

    // The owner may need 1.5 seconds for each MiB of the definition.
    internal override TimeSpan ServiceTime => TimeSpan.FromMilliseconds(1_500 * (Definition.Length >> 20));

    // On a slow link, a node that gave up sooner would resend the submission forever, and discard each reply as late.
    internal override TimeSpan TransferTime =>
        TimeSpan.FromSeconds(Math.Clamp((Bytes - InstantBytes) / SlowLinkBytesPerSecond, 0, TransferSecondsMax));

    private int Bytes => Definition.Length + Plan.Length + Input.Length;

    internal static WireForm<SubmitCommand> Form => CommandForm.Of<SubmitCommand>(
        4,
        static (ref to, submit) =>
        {
            to.Write(submit.Key);
            to.Write(submit.Definition.Span);
            to.Write(submit.Input.Span);
            to.Write((byte)submit.Ack);
        },
        static (ref from, ns, id) =>
            new(id, ns, from.ReadText(), from.ReadBinary(), from.ReadBinary(), from.ReadOneOf(AckLevel.None, AckLevel.All)))
        .Then(
            static submit => !submit.Plan.IsEmpty,
            static (ref to, submit) => to.Write(submit.Plan.Span),
            static (ref from, submit) => submit with { Plan = from.ReadBinary() })
        .Then(
            static submit => submit.Trace.Length > 0,
            static (ref to, submit) => to.Write(submit.Trace),
            static (ref from, submit) => submit with { Trace = from.ReadText(TraceBytesMax) })
        .Then(
            static submit => submit.Zone is not null,
            static (ref to, submit) => to.WriteOptional(submit.Zone, static (ref inner, zone) => zone.Write(ref inner)),
            static (ref from, submit) => submit with { Zone = from.ReadOptional(RunZone.Read) })
        .Then(
            static submit => submit.Options is not null,
            static (ref to, submit) => to.WriteOptional(submit.Options, SubmissionOptions.Write),
            static (ref from, submit) => submit with { Options = from.ReadOptional(SubmissionOptions.Read) })
        .Then(
            static submit => submit.IsNewCall,
            static (ref to, submit) => to.Write(submit.IsNewCall),
            static (ref from, submit) => submit with { IsNewCall = from.ReadBoolean() })
        .Then(
            static submit => submit.Aliases.Count > 0,
            static (ref to, submit) => to.WriteTexts(submit.Aliases),
            static (ref from, submit) => submit with { Aliases = from.ReadTexts() })
        .Then(
            static submit => submit.EnqueuedBy is not null,
            static (ref to, submit) => to.WriteId(submit.EnqueuedBy ?? default),
            static (ref from, submit) => submit with { EnqueuedBy = from.ReadId().OrNull() });
}

/// <summary>
/// The reply to a submission, a signal or a schedule trigger. It confirms that the item is stored, and <c>Existing</c> is true if it
/// already was.
/// </summary>
internal sealed record Submitted(WorkflowId Id, AckLevel Acked, bool Existing) : Reply
{
    /// <summary>
    /// The workflow method's reply to a request (a signal that waits for one). It is null for any other command, and if the method didn't
    /// reply in time.
    /// </summary>
    internal RequestReply? Reply { get; init; }

    /// <summary>True if the workflow was given its key without a quorum, so a conflicting submission may still take it away.</summary>
    internal bool IsKeyUnconfirmed { get; init; }

    internal static WireForm<Submitted> Form => new WireForm<Submitted>(
        4,
        static (ref to, reply) =>
        {
            to.WriteIdFields(reply.Id);
            to.Write((byte)reply.Acked);
            to.Write(reply.Existing);
        },
        static (ref from) => new(from.ReadIdFields(), (AckLevel)from.ReadByte(), from.ReadBoolean()))
        .Then(
            static stored => stored.Reply is not null,
            static (ref to, stored) => to.WriteOptional(stored.Reply, RequestReply.Write),
            static (ref from, stored) => stored with { Reply = from.ReadOptional(RequestReply.Read) })
        .Then(
            static stored => stored.IsKeyUnconfirmed,
            static (ref to, stored) => to.Write(stored.IsKeyUnconfirmed),
            static (ref from, stored) => stored with { IsKeyUnconfirmed = from.ReadBoolean() });
}
