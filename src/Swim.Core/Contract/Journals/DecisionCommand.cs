using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The kind of a <c>DecisionCommand</c>. The values match <c>DecisionCommand.Kind</c> in workers.proto.</summary>
internal enum CommandKind : byte
{
    /// <summary>Runs a document as a child workflow.</summary>
    Call = 1,

    /// <summary>Waits for a signal, a deadline, or whichever comes first.</summary>
    Wait = 2,

    /// <summary>Stops an unfinished call or wait.</summary>
    Cancel = 3,

    /// <summary>Publishes the run's status.</summary>
    Status = 4,

    /// <summary>Finishes the run with a result.</summary>
    Return = 5,

    /// <summary>Fails the run with an error code and message.</summary>
    Fail = 6,

    /// <summary>Finishes the run in response to a cancellation.</summary>
    Cancelled = 7,

    /// <summary>Replies to the signal that a wait received.</summary>
    Reply = 9,

    /// <summary>Continues the workflow in a new run. It directly precedes <c>Return</c>.</summary>
    Continue = 10,

    /// <summary>Signals, asks or starts another workflow.</summary>
    Send = 11,

    /// <summary>
    /// Has a successful call compensated, because it has lost a race, and the method finishes without having used it. Unless the method
    /// returns, the call is only reported.
    /// </summary>
    Unused = 12,
}

/// <summary>
/// One action that a workflow method takes in a decision, such as calling a task, waiting or returning. <c>Step</c> is the number of the
/// call or wait that the command applies to. The message of the same name in workers.proto says which fields each kind uses.
/// </summary>
internal sealed record DecisionCommand(CommandKind Kind, int Step = 0)
{
    /// <summary>The last millisecond of the year 9999.</summary>
    public const long DeadlineMsMax = 253_402_300_799_999;

    // The encoding. Each `Then` appends a field that is omitted while it has its default value.
    private static readonly WireForm<DecisionCommand> Form = new WireForm<DecisionCommand>(9, WriteFields, ReadFields)
        .Then(
            static command => command.IsApproval is not null,
            static (ref to, command) => to.Write(command.IsApproval ?? AwaitedEvent.IsApproval(command.Name)),
            static (ref from, command) => command with { IsApproval = from.ReadBoolean() })
        .Then(
            static command => command.IsPoll,
            static (ref to, command) => to.Write(command.IsPoll),
            static (ref from, command) => command with { IsPoll = from.ReadBoolean() })
        .Then(
            static command => command.WaitsForStop,
            static (ref to, command) => to.Write(command.WaitsForStop),
            static (ref from, command) => command with { WaitsForStop = from.ReadBoolean() })
        .Then(
            static command => command.CleansUpInBackground,
            static (ref to, command) => to.Write(command.CleansUpInBackground),
            static (ref from, command) => command with { CleansUpInBackground = from.ReadBoolean() })
        .Then(
            static command => command.RequestStep != 0,
            static (ref to, command) => to.Write(command.RequestStep),
            static (ref from, command) => command with { RequestStep = from.ReadIndex() })
        .Then(
            static command => command.RollsBackWithRequest,
            static (ref to, command) => to.Write(command.RollsBackWithRequest),
            static (ref from, command) => command with { RollsBackWithRequest = from.ReadBoolean() })
        .Then(
            static command => command.KeepsEffects,
            static (ref to, command) => to.Write(command.KeepsEffects),
            static (ref from, command) => command with { KeepsEffects = from.ReadBoolean() })
        .Then(
            static command => command.MinVersion != 0,
            static (ref to, command) => to.Write(command.MinVersion),
            static (ref from, command) => command with { MinVersion = from.ReadIndex() })
        .Then(
            static command => command.FollowsChain,
            static (ref to, command) => to.Write(command.FollowsChain),
            static (ref from, command) => command with { FollowsChain = from.ReadBoolean() })
        .Then(
            static command => command.Outgoing is not null,
            static (ref to, command) => to.WriteOptional(command.Outgoing, OutgoingMessage.Write),
            static (ref from, command) => command with { Outgoing = from.ReadOptional(OutgoingMessage.Read) })
        .Then(
            static command => command.Delegated.Count > 0,
            static (ref to, command) => to.WriteTexts(command.Delegated),
            static (ref from, command) => command with { Delegated = from.ReadTexts() });

    /// <summary>The name of the call, of the signal to wait for, or of the signal whose handler has failed.</summary>
    public string Name { get; init; } = "";

    /// <summary>The index of the call's definition in <see cref="DecisionAnswer.Documents"/>.</summary>
    public int Document { get; init; }

    /// <summary>True if, when this call is stopped, its handler must return before later calls start.</summary>
    public bool WaitsForStop { get; init; }

    /// <summary>
    /// True if, when this call of a child workflow is stopped, later calls start without waiting for the child's cleanup.
    /// </summary>
    public bool CleansUpInBackground { get; init; }

    /// <summary>The input, status, reply or result, as JSON.</summary>
    public ReadOnlyMemory<byte> Json { get; init; }

    /// <summary>The deadline of a wait or a request in Unix milliseconds, or 0 for none.</summary>
    public long DeadlineMs { get; init; }

    /// <summary>The error code, for <c>CommandKind.Fail</c> and for a reply that is an error.</summary>
    public string Code { get; init; } = "";

    public string Message { get; init; } = "";

    /// <summary>The location in the method's source code, such as <c>Shop.cs:17</c>.</summary>
    public string Source { get; init; } = "";

    /// <summary>True if a person is expected to send the signal for a wait. If null, the signal's name decides.</summary>
    public bool? IsApproval { get; init; }

    /// <summary>True if the wait is a poll, which accepts any stored signal, even one that arrived after its deadline.</summary>
    public bool IsPoll { get; init; }

    /// <summary>The number of the wait whose request this call or message serves, or 0. The step gets that request's headers.</summary>
    public int RequestStep { get; init; }

    /// <summary>True if the call's compensation belongs to the request at <see cref="RequestStep"/>, instead of to the run.</summary>
    public bool RollsBackWithRequest { get; init; }

    /// <summary>True for an error reply to a request that was nevertheless handled, so that its steps must not be compensated.</summary>
    public bool KeepsEffects { get; init; }

    /// <summary>For <c>CommandKind.Continue</c>, the lowest version of the method that can start the new run, or 0.</summary>
    public int MinVersion { get; init; }

    /// <summary>For <c>CommandKind.Continue</c>, true if everything that waits for this run must wait for the new run instead.</summary>
    public bool FollowsChain { get; init; }

    /// <summary>The message, for <c>CommandKind.Send</c>.</summary>
    public OutgoingMessage? Outgoing { get; init; }

    /// <summary>The tools that a call may use although the submitter has no grant for them. Only the planner sets this.</summary>
    public IReadOnlyList<string> Delegated { get; init; } = [];

    public bool OpensStep => Kind is CommandKind.Call or CommandKind.Wait or CommandKind.Send;

    public bool EndsRun => Kind is CommandKind.Return or CommandKind.Fail or CommandKind.Cancelled;

    /// <summary>True for a command whose effect is visible outside the run, and so can't be taken back.</summary>
    public bool IsIrrevocable => Kind is CommandKind.Call or CommandKind.Reply or CommandKind.Send || EndsRun;

    public static void Write(ref MessagePackWriter writer, DecisionCommand command) => Form.Write(ref writer, command);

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
        new(from.ReadOneOf(CommandKind.Call, CommandKind.Unused), from.ReadIndex())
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
