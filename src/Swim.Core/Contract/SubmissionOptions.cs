using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The rule of a job key, which says what a submission does if an unfinished (open) workflow has the same key.</summary>
internal enum KeyPolicy : byte
{
    /// <summary>
    /// The key identifies one workflow, even after that workflow has finished. A key with this rule is called plain, and a key with any
    /// other rule is called reusable.
    /// </summary>
    Once = 0,

    /// <summary>The submission is skipped while an unfinished workflow has the key.</summary>
    SkipWhileOpen = 1,

    /// <summary>The submission is skipped while a workflow that hasn't started has the key.</summary>
    SkipUntilStarted = 2,

    /// <summary>The new workflow supersedes a workflow with the key that hasn't started or is waiting to retry.</summary>
    Replace = 3,

    /// <summary>
    /// The submission had a plain key whose workflow was cancelled. It is stored like one with <see cref="SkipWhileOpen"/>. Only
    /// <c>KeyRenewer</c> sets this rule, from level 7.
    /// </summary>
    Renewed = 4,
}

/// <summary>
/// The options that are stored with a top-level workflow in addition to its document and input: key rule, headers, parent and failure
/// handler. They are separate from the document so that all jobs of a handler can share one document. See docs/internals/jobs.md.
/// </summary>
internal sealed record SubmissionOptions
{
    /// <summary>The maximum number of headers.</summary>
    public const int HeadersMax = 64;

    /// <summary>The size limit for the names and values of all headers together, in UTF-8 bytes.</summary>
    public const int HeaderBytesMax = 4 << 10;

    /// <summary>The size limit for <see cref="Headers"/>. It allows for JSON that escapes every character.</summary>
    public const int HeaderJsonBytesMax = (6 * HeaderBytesMax) + 512;

    // The encoding is an array that has grown at its end. These constants are its original length and its later full lengths.
    private const int Fields = 6;
    private const int FieldsWithJobControl = 10;
    private const int FieldsWithChain = 12;
    private const int FieldsWithGuard = 13;
    private const int FieldsWithVersion = 14;
    private const int FieldsWithFollowing = 15;
    private const int FieldsWithCallBits = 16;
    private const int FieldsWithDelayStart = 17;
    private const int FieldsWithConsistency = 18;
    private const int ToolBytesMax = 1_024;

    public KeyPolicy Policy { get; init; }

    /// <summary>
    /// The API call that submitted the workflow, which orders it among the calls with the same key. With a plain key, it is set only if the
    /// call came from a transactional outbox.
    /// </summary>
    public CallId Call { get; init; }

    /// <summary>
    /// If a direct call with a plain key submitted the workflow, the random bits of its ID, or else 0. A client may repeat that call after
    /// the workflow was cancelled, and must not get a second one.
    /// </summary>
    public ulong CallBits { get; init; }

    /// <summary>
    /// If the workflow is a copy of a proposal, the wall time from which its delay counts, or else 0. Only the planner sets it.
    /// </summary>
    public long DelayStartMs { get; init; }

    /// <summary>
    /// If this job was enqueued by a job with the same key, the call that started that chain of jobs. It is zero otherwise. Only the
    /// planner sets it.
    /// </summary>
    public CallId ChainStart { get; init; }

    /// <summary>
    /// The call that counts as this job's origin. A cancellation by key stops the job only if the cancellation is later than this call.
    /// </summary>
    public CallId OriginalCall => ChainStart == default ? Call : ChainStart;

    /// <summary>
    /// The headers as a JSON object of strings in UTF-8, which the core passes on without parsing. It is empty if there are no headers.
    /// </summary>
    public ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>For a continuation, the parent workflow that must finish first. It is null otherwise.</summary>
    public WorkflowId? After { get; init; }

    /// <summary>True if the continuation also starts after <see cref="After"/> has failed.</summary>
    public bool EvenIfFailed { get; init; }

    /// <summary>True if the continuation also starts after <see cref="After"/> is cancelled.</summary>
    public bool EvenIfCancelled { get; init; }

    /// <summary>How long a series of replacements (see <c>KeyPolicy.Replace</c>) may postpone the job, or 0 for no limit.</summary>
    public long MaxDelayMs { get; init; }

    /// <summary>The wall time at which <see cref="MaxDelayMs"/> ends the job's delay, or 0. Only the planner sets it.</summary>
    public long DueByMs { get; init; }

    /// <summary>The tool to call if the workflow fails, or an empty string.</summary>
    public string FailureHandler { get; init; } = "";

    /// <summary>
    /// If this run is a successor (a workflow method continued as a new run), the first run of its chain. It is null otherwise. Only the
    /// planner sets it.
    /// </summary>
    public WorkflowId? FirstRun { get; init; }

    /// <summary>The successor's position in its chain, in which the first run has number 1. It is 0 for any other workflow.</summary>
    public long RunNumber { get; init; }

    /// <summary>
    /// For a successor, the version of its method that wrote its arguments, or 0 for the first version. No older code may run it.
    /// </summary>
    public int MinVersion { get; init; }

    /// <summary>For a successor, true if an earlier run has made its chain count as one piece of work.</summary>
    public bool IsInFollowedChain { get; init; }

    /// <summary>
    /// In a stored submission, true if the workflow may start only once it has been given its key (see <c>KeyArbiter</c>). In a command,
    /// true if a user chose the key although it looks generated.
    /// </summary>
    public bool IsKeyGuarded { get; init; }

    /// <summary>
    /// True if neither the caller nor the node knew whether the job's handler needs majority consistency. Only such a job fails if the
    /// handler turns out to need it. Any other job keeps the consistency with which it was accepted.
    /// </summary>
    public bool IsConsistencyUnknown { get; init; }

    public bool IsReusable => Policy != KeyPolicy.Once;

    /// <summary>True if the submission is skipped for any unfinished workflow with its key.</summary>
    public bool SkipsWhileOpen => Policy is KeyPolicy.SkipWhileOpen or KeyPolicy.Renewed;

    /// <summary>True if the options have a reusable key, headers, a parent or a failure handler.</summary>
    public bool HasJobOptions => IsReusable || !Headers.IsEmpty || After is not null || FailureHandler.Length > 0;

    public static SubmissionOptions Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fields >= Fields, "the terms of a job have their fields");
        var options = new SubmissionOptions
        {
            Policy = reader.ReadOneOf(KeyPolicy.Once, KeyPolicy.Renewed),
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
            IsKeyGuarded = fields > FieldsWithChain && reader.ReadBoolean(),
            MinVersion = fields > FieldsWithGuard ? reader.ReadIndex() : 0,
            IsInFollowedChain = fields > FieldsWithVersion && reader.ReadBoolean(),
            CallBits = fields > FieldsWithFollowing ? reader.ReadUInt64() : 0,
            DelayStartMs = fields > FieldsWithCallBits ? reader.ReadCount() : 0,
            IsConsistencyUnknown = fields > FieldsWithDelayStart && reader.ReadBoolean(),
        };

        // Skip the fields that newer versions append.
        for (var extraField = FieldsWithConsistency; extraField < fields; extraField++) Malformed.Skip(ref reader);
        return options;
    }

    public static void Write(ref MessagePackWriter writer, SubmissionOptions options)
    {
        // Write only as many fields as the options in use need.
        var fields = options switch
        {
            { IsConsistencyUnknown: true } => FieldsWithConsistency,
            { DelayStartMs: > 0 } => FieldsWithDelayStart,
            { CallBits: not 0 } => FieldsWithCallBits,
            { IsInFollowedChain: true } => FieldsWithFollowing,
            { MinVersion: > 0 } => FieldsWithVersion,
            { IsKeyGuarded: true } => FieldsWithGuard,
            { FirstRun: not null } => FieldsWithChain,
            { EvenIfCancelled: true } or { MaxDelayMs: > 0 } => FieldsWithJobControl,
            _ => Fields + (options.ChainStart == default ? 0 : 1),
        };
        writer.WriteArrayHeader(fields);
        writer.Write((byte)options.Policy);
        options.Call.Write(ref writer);
        writer.Write(options.Headers.Span);
        writer.WriteId(options.After ?? default);
        writer.Write(options.EvenIfFailed);
        writer.Write(options.FailureHandler);
        if (fields > Fields) options.ChainStart.Write(ref writer);
        if (fields < FieldsWithJobControl) return;
        writer.Write(options.EvenIfCancelled);
        writer.Write(options.MaxDelayMs);
        writer.Write(options.DueByMs);
        if (fields < FieldsWithChain) return;
        writer.WriteId(options.FirstRun ?? default);
        writer.Write(options.RunNumber);
        if (fields >= FieldsWithGuard) writer.Write(options.IsKeyGuarded);
        if (fields >= FieldsWithVersion) writer.Write(options.MinVersion);
        if (fields >= FieldsWithFollowing) writer.Write(options.IsInFollowedChain);
        if (fields >= FieldsWithCallBits) writer.Write(options.CallBits);
        if (fields >= FieldsWithDelayStart) writer.Write(options.DelayStartMs);
        if (fields >= FieldsWithConsistency) writer.Write(options.IsConsistencyUnknown);
    }

    /// <summary>
    /// Returns the workflow's ID, given the ID that it would have without these options. Each call with a reusable key gets its own
    /// placement hash (the first half of the ID) within the key's bucket. A continuation is placed in its parent's bucket, so that one
    /// planner sees both.
    /// </summary>
    public WorkflowId AdjustId(WorkflowId plainId) => this switch
    {
        { After: { } parent } =>
            plainId with { Place = Buckets.InSameBucket(parent.Place, StableHash.Of(parent.Place, parent.Content, plainId.Place)) },
        { IsReusable: true } =>
            plainId with { Place = Buckets.InSameBucket(plainId.Place, StableHash.Of((ulong)Call.UnixUs, Call.Random, plainId.Place)) },
        _ => plainId,
    };
}
