using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

internal enum CommandKind : byte
{
    Call = 1,
    Wait = 2,
    Cancel = 3,
    Status = 4,
    Return = 5,
    Fail = 6,
    Cancelled = 7,
    Reply = 9,
    Continue = 10,
}

/// <summary>Something that a workflow method does. The message of the same name in workers.proto says which fields each kind has.</summary>
internal sealed record DecisionCommand(CommandKind Kind, int Step = 0)
{
    /// <summary>The last millisecond of the year 9999.</summary>
    public const long DeadlineMsMax = 253_402_300_799_999;

    private static readonly WireForm<DecisionCommand> Form = new WireForm<DecisionCommand>(9, WriteFields, ReadFields)
        .Then(
            0,
            static command => command.IsApproval is not null,
            static (ref to, command) => to.Write(command.IsApproval ?? AwaitedEvent.IsApproval(command.Name)),
            static (ref from, command) => command with { IsApproval = from.ReadBoolean() })
        .Then(
            0,
            static command => command.IsPoll,
            static (ref to, command) => to.Write(command.IsPoll),
            static (ref from, command) => command with { IsPoll = from.ReadBoolean() })
        .Then(
            0,
            static command => command.WaitsForStop,
            static (ref to, command) => to.Write(command.WaitsForStop),
            static (ref from, command) => command with { WaitsForStop = from.ReadBoolean() });

    public string Name { get; init; } = "";

    /// <summary>An index into <see cref="DecisionAnswer.Documents"/>.</summary>
    public int Document { get; init; }

    /// <summary>True for a call whose handler, once it is told to stop, has to return before later calls start.</summary>
    public bool WaitsForStop { get; init; }

    /// <summary>Canonical JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    /// <summary>Unix time, or 0 for none.</summary>
    public long DeadlineMs { get; init; }

    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    public string Source { get; init; } = "";

    /// <summary>Whether a person is to send the event of a wait. Null leaves that to its name.</summary>
    public bool? IsApproval { get; init; }

    /// <summary>Whether the wait takes any stored event, even one from after its deadline. Nodes before level 5 ignore this.</summary>
    public bool IsPoll { get; init; }

    public bool OpensStep => Kind is CommandKind.Call or CommandKind.Wait;

    public bool EndsRun => Kind is CommandKind.Return or CommandKind.Fail or CommandKind.Cancelled;

    /// <summary>True for a command whose effect is visible outside the run, and so can't be taken back.</summary>
    public bool IsIrrevocable => Kind is CommandKind.Call or CommandKind.Reply || EndsRun;

    public static void Write(ref MessagePackWriter writer, DecisionCommand command) => Form.Write(ref writer, command, JournalLimits.Level);

    public static DecisionCommand Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, DecisionCommand command)
    {
        writer.Write((byte)command.Kind);
        writer.Write(command.Step);
        writer.Write(command.Name);
        writer.Write(command.Document);
        writer.Write(command.Json.Span);
        writer.Write(command.DeadlineMs);
        writer.Write(command.Code);
        writer.Write(command.Message);
        writer.Write(command.Source);
    }

    private static DecisionCommand ReadFields(ref MessagePackReader from) =>
        new(from.ReadOneOf(CommandKind.Call, CommandKind.Continue), from.ReadIndex())
        {
            Name = from.ReadText(JournalLimits.TextBytesMax),
            Document = from.ReadIndex(),
            Json = from.ReadBinary(JournalLimits.DecisionBytesMax),
            DeadlineMs = from.ReadCount(DeadlineMsMax),
            Code = from.ReadText(JournalLimits.TextBytesMax),
            Message = from.ReadText(JournalLimits.MessageBytesMax),
            Source = from.ReadText(JournalLimits.TextBytesMax),
        };
}
