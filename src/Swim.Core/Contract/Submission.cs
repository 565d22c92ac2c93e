using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Contract;

/// <summary>Store a workflow. The receiving node fixed the id and validated the definition.</summary>
/// <param name="Id">The id; its bucket says who owns it.</param>
/// <param name="Namespace">Never empty.</param>
/// <param name="Key">The idempotency key; empty when there is none.</param>
/// <param name="Definition">Canonical bytes, at most <c>WorkflowLimits.DefinitionBytesMax</c>.</param>
/// <param name="Input">A JSON value in UTF-8; empty when there is none.</param>
/// <param name="Ack">Answer when this level is reached, or with what was reached after a second.</param>
public sealed record SubmitCommand(
    WorkflowId Id, string Namespace, string Key, ReadOnlyMemory<byte> Definition, ReadOnlyMemory<byte> Input, AckLevel Ack)
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>
    /// What the definition was compiled to, in canonical bytes; empty where that is itself. Only above language level 0.
    /// </summary>
    public ReadOnlyMemory<byte> Plan { get; init; }

    /// <summary>
    /// The submitter's W3C <c>traceparent</c>, a space and its <c>tracestate</c>; or empty. Not sent to nodes of level 0.
    /// </summary>
    public string Trace { get; init; } = "";

    /// <summary>Of the schedule that submits it; else null. Only to nodes of <see cref="RunZone.Level"/>.</summary>
    public RunZone? Zone { get; init; }

    /// <summary>Null if the submission has none.</summary>
    internal JobTerms? Terms { get; init; }

    /// <summary>True if the caller has only just drawn the call's ID, and takes another one if that is out of order.</summary>
    internal bool IsNewCall { get; init; }

    /// <summary>Other names under which an open workflow with the same reusable key counts as the same work.</summary>
    internal IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The workflow whose handler makes this call, or null.</summary>
    internal WorkflowId? EnqueuedBy { get; init; }

    internal ulong KeyPlace => WorkflowId.PlaceOf(Namespace, Key);

    /// <summary>Bytes of <see cref="Trace"/>.</summary>
    public const int TraceBytesMax = 1_024;

    private const int QuickBytes = 8 << 10;
    private const int ThinBytesPerSecond = 8 << 10;
    private const int TransferSecondsMax = 10;

    internal override bool IsRead => false;

    internal override int OwnerLevel => Terms switch
    {
        { NeedsJobControl: true } => LanguageLevel.OfJobControl,
        { NeedsLevel: true } => JobTerms.Level,
        _ => 0,
    };

    internal override int ClusterLevel => Math.Max(OwnerLevel, CanonicalWorkflow.LevelOf(Definition.Span));

    internal override TimeSpan OwnTime => TimeSpan.FromMilliseconds(1_500 * (Definition.Length >> 20));

    // On a thin link, a node that gave up sooner would send the submission again and again, and discard each answer as late.
    internal override TimeSpan TransferTime =>
        TimeSpan.FromSeconds(Math.Clamp((Bytes - QuickBytes) / ThinBytesPerSecond, 0, TransferSecondsMax));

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
        static (ref from, space, id) =>
            new(id, space, from.ReadText(), from.ReadBinary(), from.ReadBinary(), from.ReadOneOf(AckLevel.None, AckLevel.All)))
        .Then(
            0,
            static submit => !submit.Plan.IsEmpty,
            static (ref to, submit) => to.Write(submit.Plan.Span),
            static (ref from, submit) => submit with { Plan = from.ReadBinary() })
        .Then(
            WorkerTool.Level,
            static submit => submit.Trace.Length > 0,
            static (ref to, submit) => to.Write(submit.Trace),
            static (ref from, submit) => submit with { Trace = from.ReadText(TraceBytesMax) })
        .Then(
            RunZone.Level,
            static submit => submit.Zone is not null,
            static (ref to, submit) => to.WriteOptional(submit.Zone, static (ref inner, zone) => zone.Write(ref inner)),
            static (ref from, submit) => submit with { Zone = from.ReadOptional(RunZone.Read) })
        .Then(
            JobTerms.Level,
            static submit => submit.Terms is not null,
            static (ref to, submit) => to.WriteOptional(submit.Terms, JobTerms.Write),
            static (ref from, submit) => submit with { Terms = from.ReadOptional(JobTerms.Read) })
        .Then(
            JobTerms.Level,
            static submit => submit.IsNewCall,
            static (ref to, submit) => to.Write(submit.IsNewCall),
            static (ref from, submit) => submit with { IsNewCall = from.ReadBoolean() })
        .Then(
            JobTerms.Level,
            static submit => submit.Aliases.Count > 0,
            static (ref to, submit) => to.WriteTexts(submit.Aliases),
            static (ref from, submit) => submit with { Aliases = from.ReadTexts() })
        .Then(
            LanguageLevel.OfJobControl,
            static submit => submit.EnqueuedBy is not null,
            static (ref to, submit) => to.WriteId(submit.EnqueuedBy ?? default),
            static (ref from, submit) => submit with { EnqueuedBy = from.ReadId().OrNull() });
}

/// <summary>A submission was stored, or was known.</summary>
public sealed record Submitted(WorkflowId Id, AckLevel Acked, bool Existing) : Reply
{
    /// <summary>The reply to a request. It is null for any other command, and if the method didn't reply in time.</summary>
    internal RequestReply? Reply { get; init; }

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
            JournalLimits.LevelOfChains,
            static stored => stored.Reply is not null,
            static (ref to, stored) => to.WriteOptional(stored.Reply, RequestReply.Write),
            static (ref from, stored) => stored with { Reply = from.ReadOptional(RequestReply.Read) });
}
