using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>
/// Reads or changes a schedule (a recurring job). <c>Action</c> selects the operation, and determines which other properties apply. The
/// reply is <see cref="ScheduleShown"/>, or <see cref="Submitted"/> for a trigger.
/// </summary>
internal sealed record ScheduleCommand(string Namespace, string Name, ScheduleAction Action) : BucketCommand
{
    /// <summary>The size limit for the definition and the input together, in bytes.</summary>
    public const int DocumentBytesMax = 1024 * 1024;

    /// <summary>The second half of every schedule's ID, which is "schedule" in ASCII.</summary>
    internal const ulong IdContent = 0x7363_6865_6475_6c65;

    /// <summary>
    /// The ID under which the schedule is stored, in the same ID space as workflows. Its first half is hashed like an idempotency key. A
    /// real key can't contain a line break, so the ID never collides with a workflow's.
    /// </summary>
    public WorkflowId Id => new(WorkflowId.PlaceOf(Namespace, $"schedule\n{Name}"), IdContent);

    /// <summary>The cron expression and related settings to save.</summary>
    public ScheduleTiming Timing { get; init; } = new("");

    /// <summary>The workflow definition to save, in canonical form.</summary>
    public ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>The input to save, as JSON. It is empty if there is none.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>For a backfill, the range of occurrences to run.</summary>
    public TickRange Range { get; init; }

    /// <summary>For a trigger, the ID of the request. Requests with the same ID start only one run.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>
    /// For a trigger, true if the triggered run counts as the schedule's previous run, so that the overlap policy applies to occurrences
    /// that are due before it has finished.
    /// </summary>
    public bool CountsForOverlap { get; init; }

    /// <summary>The headers and failure handler to save for the schedule's runs, or null.</summary>
    internal SubmissionOptions? Options { get; init; }

    /// <summary>
    /// For <c>ScheduleAction.SetCron</c>, the cron dialect that the stored schedule must still have. Null allows any dialect.
    /// </summary>
    internal string? ExpectedDialect { get; init; }

    /// <summary>True if the reply should include the stored document and input.</summary>
    internal bool WithDocument { get; init; }

    internal override bool IsRead => Action == ScheduleAction.Get;

    internal override int RequiredLevel =>
        Action == ScheduleAction.PauseUndeclared ? ClusterVersion.V7 : CanonicalWorkflow.LevelOf(Definition.Span);

    internal override int Bucket => Buckets.BucketOf(Id.Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, Id);

    internal static WireForm<ScheduleCommand> Form => CommandForm.Of<ScheduleCommand>(
        7,
        static (ref to, command) =>
        {
            to.Write(command.Name);
            to.Write((byte)command.Action);
            command.Timing.Write(ref to);
            to.Write(command.Definition.Span);
            to.Write(command.Input.Span);
            command.Range.Write(ref to);
            to.Write(command.RequestId);
        },
        static (ref from, ns, _) => new(ns, from.ReadText(1_024), from.ReadOneOf(ScheduleAction.Get, ScheduleAction.PauseUndeclared))
        {
            Timing = ScheduleTiming.Read(ref from),
            Definition = from.ReadBinary(DocumentBytesMax),
            Input = from.ReadBinary(DocumentBytesMax),
            Range = TickRange.Read(ref from),
            RequestId = from.ReadText(1_024),
        },
        static command => (command.Namespace, default))
        .Then(
            static command => command.CountsForOverlap,
            static (ref to, command) => to.Write(command.CountsForOverlap),
            static (ref from, command) => command with { CountsForOverlap = from.ReadBoolean() })
        .Then(
            static command => command.Options is not null,
            static (ref to, command) => to.WriteOptional(command.Options, SubmissionOptions.Write),
            static (ref from, command) => command with { Options = from.ReadOptional(SubmissionOptions.Read) })
        .Then(
            static command => command.ExpectedDialect is not null,
            static (ref to, command) => to.Write(command.ExpectedDialect),
            static (ref from, command) => command with { ExpectedDialect = from.TryReadNil() ? null : from.ReadText(1_024) })
        .Then(
            static command => command.WithDocument,
            static (ref to, command) => to.Write(command.WithDocument),
            static (ref from, command) => command with { WithDocument = from.ReadBoolean() });
}

/// <summary>The operation that a <see cref="ScheduleCommand"/> performs.</summary>
internal enum ScheduleAction : byte
{
    /// <summary>Reads the schedule.</summary>
    Get,

    /// <summary>Saves the schedule, unless a different schedule has the same name.</summary>
    Create,

    /// <summary>Saves the schedule, and overwrites any existing one.</summary>
    Replace,

    /// <summary>Pauses the schedule, so that its occurrences start no runs.</summary>
    Pause,

    /// <summary>Resumes the schedule from its next occurrence.</summary>
    Resume,

    /// <summary>Deletes the schedule, but not its runs.</summary>
    Delete,

    /// <summary>Starts a run now.</summary>
    Trigger,

    /// <summary>Runs past occurrences. This replaces any earlier backfill.</summary>
    Backfill,

    /// <summary>Changes only the cron expression.</summary>
    SetCron,

    /// <summary>Pauses a schedule that its application no longer declares, until it is saved again or resumed.</summary>
    PauseUndeclared,
}

/// <summary>The reply to a <c>ScheduleCommand</c>: the schedule, or null if it has been deleted, and how durable that state is.</summary>
internal sealed record ScheduleShown(ScheduleView? View, AckLevel Acked) : Reply
{
    /// <summary>The options of the previous version, if a replacement has changed the headers. It is null otherwise.</summary>
    internal SubmissionOptions? ReplacedOptions { get; init; }

    /// <summary>The stored document, if the command requested it.</summary>
    internal ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>The input that belongs to <see cref="Definition"/>.</summary>
    internal ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>The sensitive paths of <see cref="Definition"/> and <see cref="Input"/>.</summary>
    internal string Sensitive { get; init; } = "";

    internal static WireForm<ScheduleShown> Form => new WireForm<ScheduleShown>(
        2,
        static (ref to, reply) =>
        {
            ScheduleView.Form.Write(ref to, reply.View);
            to.Write((byte)reply.Acked);
        },
        static (ref from) => new(from.ReadOptional(ScheduleView.Form.Read), (AckLevel)from.ReadByte()))
        .Then(
            static reply => reply.ReplacedOptions is not null,
            static (ref to, reply) => to.WriteOptional(reply.ReplacedOptions, SubmissionOptions.Write),
            static (ref from, reply) => reply with { ReplacedOptions = from.ReadOptional(SubmissionOptions.Read) })
        .Then(
            static reply => !reply.Definition.IsEmpty,
            static (ref to, reply) => to.Write(reply.Definition.Span),
            static (ref from, reply) => reply with { Definition = from.ReadBinary(ScheduleCommand.DocumentBytesMax) })
        .Then(
            static reply => !reply.Input.IsEmpty,
            static (ref to, reply) => to.Write(reply.Input.Span),
            static (ref from, reply) => reply with { Input = from.ReadBinary(ScheduleCommand.DocumentBytesMax) })
        .Then(
            static reply => reply.Sensitive.Length > 0,
            static (ref to, reply) => to.Write(reply.Sensitive),
            static (ref from, reply) => reply with { Sensitive = from.ReadText() });
}

/// <summary>
/// Reads a page of the schedules in a namespace, starting after the position <c>After</c>. The reply is <c>SchedulesListed</c>.
/// </summary>
internal sealed record ListSchedulesCommand(string Namespace, ListPlace After, int Limit, BucketSet Buckets)
    : PageCommand(Namespace, After, Limit, Buckets)
{
    /// <summary>Includes only schedules whose name contains this string, ignoring case.</summary>
    internal string NamePart { get; init; } = "";

    /// <summary>If not empty, selects the schedules that this application has declared, in every namespace. It requires level 7.</summary>
    internal string DeclaredBy { get; init; } = "";

    /// <summary>If not empty, selects the schedules that call this tool. Their views have only the name and who has saved them.</summary>
    internal string NamesOfTool { get; init; } = "";

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new SchedulesListed([.. entries.OfType<ListedSchedule>()], hasMore, missing);
}

/// <summary>The reply to a <c>ListSchedulesCommand</c>: a page of schedules.</summary>
internal sealed record SchedulesListed(IReadOnlyList<ListedSchedule> Schedules, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Schedules;
}

/// <summary>A schedule in a list, with its sort position.</summary>
internal sealed record ListedSchedule(ListPlace Place, ScheduleView View) : ListEntry(Place);
