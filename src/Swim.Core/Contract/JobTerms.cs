using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>What a submission does if a workflow with its key is open.</summary>
internal enum KeyPolicy : byte
{
    /// <summary>The key names one workflow, also after that has ended. Such a key is called plain, and any other reusable.</summary>
    Once = 0,

    /// <summary>Nothing is stored while the key has an open workflow.</summary>
    SkipWhileOpen = 1,

    /// <summary>Nothing is stored while the key has a workflow that has not started.</summary>
    SkipUntilStarted = 2,

    /// <summary>The new workflow supersedes one that has not started or waits to retry.</summary>
    Replace = 3,
}

/// <summary>What is stored with a top-level workflow beside its document and input. Design: docs/internals/jobs.md.</summary>
internal sealed record JobTerms
{
    /// <summary>The language level that has them.</summary>
    public const int Level = LanguageLevel.OfLongOperation;

    /// <summary>The limit for the names and values of all headers together, in UTF-8.</summary>
    public const int HeaderBytesMax = 4 << 10;

    /// <summary>The limit for <see cref="Headers"/>, in which JSON may have escaped every character.</summary>
    public const int HeaderJsonBytesMax = (6 * HeaderBytesMax) + 512;

    private const int Fields = 6;
    private const int FieldsWithJobControl = 10;
    private const int FieldsWithChain = 12;
    private const int ToolBytesMax = 1_024;

    public KeyPolicy Policy { get; init; }

    /// <summary>The call that has stored it. A plain key has one only if the call came from an outbox.</summary>
    public CallId Call { get; init; }

    /// <summary>
    /// For a job that a job with the same key has enqueued, the call that started this chain of jobs. It is zero otherwise. Only the
    /// planner sets it.
    /// </summary>
    public CallId ChainStart { get; init; }

    /// <summary>The call that a cancellation by key must follow to stop the job.</summary>
    public CallId Requested => ChainStart == default ? Call : ChainStart;

    /// <summary>A JSON object of texts in UTF-8, which the core passes on unread. It is empty if there are no headers.</summary>
    public ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>The workflow whose end it waits for, or null.</summary>
    public WorkflowId? After { get; init; }

    /// <summary>True if it also starts after a failure of <see cref="After"/>.</summary>
    public bool EvenIfFailed { get; init; }

    /// <summary>True if it also starts after <see cref="After"/> is cancelled.</summary>
    public bool EvenIfCancelled { get; init; }

    /// <summary>How long a series of replacements may postpone the job, or 0 for no limit.</summary>
    public long MaxDelayMs { get; init; }

    /// <summary>The wall time at which <see cref="MaxDelayMs"/> ends the job's delay, or 0. Only the planner sets it.</summary>
    public long DueByMs { get; init; }

    /// <summary>The tool that is told of its failure, or an empty text.</summary>
    public string FailureHandler { get; init; } = "";

    /// <summary>
    /// For the successor of a workflow method's run, the first run of its chain. It is null otherwise. Only the planner sets it.
    /// </summary>
    public WorkflowId? FirstRun { get; init; }

    /// <summary>The successor's position in its chain, in which the first run has number 1. It is 0 for any other workflow.</summary>
    public long RunNumber { get; init; }

    public bool IsReusable => Policy != KeyPolicy.Once;

    /// <summary>False if an older node may ignore them. That is so for the call of a plain key alone.</summary>
    public bool NeedsLevel => IsReusable || !Headers.IsEmpty || After is not null || FailureHandler.Length > 0;

    public bool NeedsJobControl => EvenIfCancelled || MaxDelayMs > 0 || FirstRun is not null;

    public static JobTerms Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.Unless(fields >= Fields, "the terms of a job have their fields");
        var terms = new JobTerms
        {
            Policy = reader.ReadOneOf(KeyPolicy.Once, KeyPolicy.Replace),
            Call = CallId.Read(ref reader),
            Headers = reader.ReadBinary(HeaderJsonBytesMax),
            After = reader.ReadId().OrNull(),
            EvenIfFailed = reader.ReadBoolean(),
            FailureHandler = reader.ReadText(ToolBytesMax),
            ChainStart = fields > Fields ? CallId.Read(ref reader) : default,
            EvenIfCancelled = fields > Fields + 1 && reader.ReadBoolean(),
            MaxDelayMs = fields > Fields + 2 ? reader.ReadCount() : 0,
            DueByMs = fields > Fields + 3 ? reader.ReadCount() : 0,
            FirstRun = fields > FieldsWithJobControl ? reader.ReadId().OrNull() : null,
            RunNumber = fields > FieldsWithJobControl + 1 ? reader.ReadCount(long.MaxValue / 2) : 0,
        };
        for (var later = FieldsWithChain; later < fields; later++) Malformed.Skip(ref reader);
        return terms;
    }

    public static void Write(ref MessagePackWriter writer, JobTerms terms)
    {
        var fields = terms.NeedsJobControl ? FieldsWithJobControl : Fields + (terms.ChainStart == default ? 0 : 1);
        writer.WriteArrayHeader(terms.FirstRun is null ? fields : FieldsWithChain);
        writer.Write((byte)terms.Policy);
        terms.Call.Write(ref writer);
        writer.Write(terms.Headers.Span);
        writer.WriteId(terms.After ?? default);
        writer.Write(terms.EvenIfFailed);
        writer.Write(terms.FailureHandler);
        if (fields > Fields) terms.ChainStart.Write(ref writer);
        if (!terms.NeedsJobControl) return;
        writer.Write(terms.EvenIfCancelled);
        writer.Write(terms.MaxDelayMs);
        writer.Write(terms.DueByMs);
        if (terms.FirstRun is not { } first) return;
        writer.WriteId(first);
        writer.Write(terms.RunNumber);
    }

    /// <summary>
    /// Moves the ID that a submission would have without these terms. Each call with a reusable key gets a place of its own in the key's
    /// bucket. A continuation lies in its parent's bucket, so that one planner sees both.
    /// </summary>
    public WorkflowId Place(WorkflowId plain) => this switch
    {
        { After: { } parent } =>
            plain with { Place = Buckets.Beside(parent.Place, StableHash.Of(parent.Place, parent.Content, plain.Place)) },
        { IsReusable: true } =>
            plain with { Place = Buckets.Beside(plain.Place, StableHash.Of((ulong)Call.UnixUs, Call.Random, plain.Place)) },
        _ => plain,
    };
}
