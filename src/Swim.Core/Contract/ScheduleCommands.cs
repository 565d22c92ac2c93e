using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>Do something with a schedule. Answered with <see cref="ScheduleShown"/>; a trigger with <see cref="Submitted"/>.</summary>
public sealed record ScheduleCommand(string Namespace, string Name, ScheduleAction Action) : BucketCommand
{
    /// <summary>Bytes of definition and input together.</summary>
    public const int DocumentBytesMax = 1024 * 1024;

    /// <summary>The language level of <see cref="CountsForOverlap"/>.</summary>
    internal const int CountingLevel = 3;

    /// <summary>The second half of every schedule's ID.</summary>
    internal const ulong Content = 0x7363_6865_6475_6c65;

    /// <summary>Under which its cells stand. No idempotency key has a line end, so no workflow shares the place.</summary>
    public WorkflowId Id => new(WorkflowId.PlaceOf(Namespace, $"schedule\n{Name}"), Content);

    /// <summary>What is saved.</summary>
    public ScheduleTiming Timing { get; init; } = new("");

    /// <summary>What is saved: canonical bytes.</summary>
    public ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>What is saved: canonical JSON, or empty.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>Of a backfill.</summary>
    public TickRange Range { get; init; }

    /// <summary>Of a trigger: the same ID starts one run.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>Of a trigger: until its run has ended, ticks treat it as they treat the last run.</summary>
    public bool CountsForOverlap { get; init; }

    /// <summary>What is saved: the headers and the failure handler of its runs, or null.</summary>
    internal JobTerms? Terms { get; init; }

    /// <summary>The dialect that the schedule must still have when its cron expression is changed. Null allows any dialect.</summary>
    internal string? ExpectedDialect { get; init; }

    /// <summary>Whether the reply includes the stored document and input.</summary>
    internal bool WithDocument { get; init; }

    internal override bool IsRead => Action == ScheduleAction.Get;

    internal override int OwnerLevel => Action == ScheduleAction.SetCron || WithDocument ? LanguageLevel.OfJobControl : StoredLevel;

    internal override int ClusterLevel => CountsForOverlap || Saves ? StoredLevel : 0;

    internal override int Bucket => Buckets.BucketOf(Id.Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, Id);

    private bool Saves => Action is ScheduleAction.Create or ScheduleAction.Replace or ScheduleAction.SetCron;

    private int StoredLevel => ScheduleSyntax.Split(Timing.Cron).Dialect.Length > 0 ? LanguageLevel.OfJobControl
        : SavesNewSyntax ? LanguageLevel.OfManualSchedules
        : Terms is not null ? JobTerms.Level
        : CountsForOverlap ? CountingLevel
        : TaskFlow.Level;

    // An older node would refuse every call for such a name, and would take the missing ticks for an unknown time zone.
    private bool SavesNewSyntax => Saves && (Name.Contains(':', StringComparison.Ordinal) || ScheduleSyntax.IsNever(Timing.Cron));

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
        static (ref from, space, _) => new(space, from.ReadText(1_024), from.ReadOneOf(ScheduleAction.Get, ScheduleAction.SetCron))
        {
            Timing = ScheduleTiming.Read(ref from),
            Definition = from.ReadBinary(DocumentBytesMax),
            Input = from.ReadBinary(DocumentBytesMax),
            Range = TickRange.Read(ref from),
            RequestId = from.ReadText(1_024),
        },
        static command => (command.Namespace, default))
        .Then(
            0,
            static command => command.CountsForOverlap,
            static (ref to, command) => to.Write(command.CountsForOverlap),
            static (ref from, command) => command with { CountsForOverlap = from.ReadBoolean() })
        .Then(
            JobTerms.Level,
            static command => command.Terms is not null,
            static (ref to, command) => to.WriteOptional(command.Terms, JobTerms.Write),
            static (ref from, command) => command with { Terms = from.ReadOptional(JobTerms.Read) })
        .Then(
            0,
            static command => command.ExpectedDialect is not null,
            static (ref to, command) => to.Write(command.ExpectedDialect),
            static (ref from, command) => command with { ExpectedDialect = from.TryReadNil() ? null : from.ReadText(1_024) })
        .Then(
            0,
            static command => command.WithDocument,
            static (ref to, command) => to.Write(command.WithDocument),
            static (ref from, command) => command with { WithDocument = from.ReadBoolean() });
}

/// <summary>What a <see cref="ScheduleCommand"/> does.</summary>
public enum ScheduleAction : byte
{
    /// <summary>Changes nothing.</summary>
    Get,

    /// <summary>Saves it, unless another has its name.</summary>
    Create,

    /// <summary>Saves it in any case.</summary>
    Replace,

    /// <summary>Its ticks have no runs.</summary>
    Pause,

    /// <summary>It goes on with the next tick.</summary>
    Resume,

    /// <summary>Its runs stay.</summary>
    Delete,

    /// <summary>Starts a run now.</summary>
    Trigger,

    /// <summary>Runs past ticks, in place of an earlier backfill.</summary>
    Backfill,

    /// <summary>Changes only the cron expression.</summary>
    SetCron,
}

/// <summary>A schedule, null once it is deleted, and how durable that is.</summary>
public sealed record ScheduleShown(ScheduleView? View, AckLevel Acked) : Reply
{
    /// <summary>The terms of the previous version if a replacement has changed the headers; otherwise null.</summary>
    internal JobTerms? ReplacedTerms { get; init; }

    /// <summary>The stored document, if the command asked for it.</summary>
    internal ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>The input that belongs to <see cref="Definition"/>.</summary>
    internal ReadOnlyMemory<byte> Input { get; init; }

    internal static WireForm<ScheduleShown> Form => new WireForm<ScheduleShown>(
        2,
        static (ref to, reply, level) =>
        {
            ScheduleView.Form.Write(ref to, reply.View, level);
            to.Write((byte)reply.Acked);
        },
        static (ref from) => new(from.ReadOptional(ScheduleView.Form.Read), (AckLevel)from.ReadByte()))
        .Then(
            LanguageLevel.OfJobControl,
            static reply => reply.ReplacedTerms is not null,
            static (ref to, reply) => to.WriteOptional(reply.ReplacedTerms, JobTerms.Write),
            static (ref from, reply) => reply with { ReplacedTerms = from.ReadOptional(JobTerms.Read) })
        .Then(
            LanguageLevel.OfJobControl,
            static reply => !reply.Definition.IsEmpty,
            static (ref to, reply) => to.Write(reply.Definition.Span),
            static (ref from, reply) => reply with { Definition = from.ReadBinary(ScheduleCommand.DocumentBytesMax) })
        .Then(
            LanguageLevel.OfJobControl,
            static reply => !reply.Input.IsEmpty,
            static (ref to, reply) => to.Write(reply.Input.Span),
            static (ref from, reply) => reply with { Input = from.ReadBinary(ScheduleCommand.DocumentBytesMax) });
}

/// <summary>Show the first schedules after a place.</summary>
public sealed record ListSchedulesCommand(string Namespace, ListPlace After, int Limit, BucketSet Buckets)
    : PageCommand(Namespace, After, Limit, Buckets)
{
    /// <summary>Only schedules whose name contains this string, ignoring case.</summary>
    internal string NamePart { get; init; } = "";

    internal override int OwnerLevel => NamePart.Length > 0 ? LanguageLevel.OfJobControl : TaskFlow.Level;

    internal override PageReply PageOf(IEnumerable<ListEntry> entries, bool hasMore, BucketSet missing) =>
        new SchedulesListed([.. entries.OfType<ListedSchedule>()], hasMore, missing);
}

/// <summary>A page of schedules.</summary>
public sealed record SchedulesListed(IReadOnlyList<ListedSchedule> Schedules, bool HasMore, BucketSet Missing) : PageReply(HasMore, Missing)
{
    internal override IReadOnlyList<ListEntry> Entries => Schedules;
}

/// <summary>A schedule in a list.</summary>
public sealed record ListedSchedule(ListPlace Place, ScheduleView View) : ListEntry(Place);
