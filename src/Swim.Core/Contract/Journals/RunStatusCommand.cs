using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Reads the current status of a workflow method's run. The reply is <see cref="RunStatus"/>.</summary>
internal sealed record RunStatusCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    public static WireForm<RunStatusCommand> Form =>
        CommandForm.Of<RunStatusCommand>(0, static (ref _, _) => { }, static (ref _, ns, id) => new(ns, id))
            .Then(
                static command => command.FollowsChain,
                static (ref to, command) => to.Write(command.FollowsChain),
                static (ref from, command) => command with { FollowsChain = from.ReadBoolean() });

    /// <inheritdoc cref="GetCommand.FollowsChain"/>
    public bool FollowsChain { get; init; }

    internal override bool IsRead => true;
}

/// <summary>
/// The status of a workflow method's run, based only on the decisions that a quorum has confirmed. <c>Json</c> is the status that the
/// method itself published. <c>OpenSteps</c> are the calls and waits that it is still waiting for, and <c>UnreceivedEvents</c> are the
/// signals that it hasn't received. <c>StrayEffects</c> lists the calls that succeeded after the method had abandoned them, and weren't
/// compensated. <c>BlockedCode</c> is empty unless the run is blocked.
/// </summary>
internal sealed record RunStatus(
    ReadOnlyMemory<byte> Json,
    int StepCount,
    IReadOnlyList<StepView> OpenSteps,
    int OpenStepCount,
    IReadOnlyList<(string Name, string Id)> UnreceivedEvents,
    int UnreceivedEventCount,
    IReadOnlyList<StepView> StrayEffects,
    string BlockedCode,
    string BlockedMessage) : Reply
{
    public const int ListedMax = 100;

    /// <summary>The latest signals that an operator or a wait has discarded.</summary>
    public IReadOnlyList<(string Name, string Id)> DiscardedEvents { get; init; } = [];

    public static WireForm<RunStatus> Form => new WireForm<RunStatus>(
        9,
        static (ref to, status) =>
        {
            to.Write(status.Json.Span);
            to.Write(status.StepCount);
            to.WriteList(status.OpenSteps, StepView.Write);
            to.Write(status.OpenStepCount);
            to.WritePairs(status.UnreceivedEvents, SignalId.Write);
            to.Write(status.UnreceivedEventCount);
            to.WriteList(status.StrayEffects, StepView.Write);
            to.Write(status.BlockedCode);
            to.Write(status.BlockedMessage);
        },
        static (ref from) => new(
            from.ReadBinary(),
            from.ReadIndex(),
            from.ReadList(StepView.Read),
            from.ReadIndex(),
            from.ReadPairs(SignalId.Read),
            from.ReadIndex(),
            from.ReadList(StepView.Read),
            from.ReadText(),
            from.ReadText()))
        .Then(
            static status => status.DiscardedEvents.Count > 0,
            static (ref to, status) => to.WritePairs(status.DiscardedEvents, SignalId.Write),
            static (ref from, status) => status with { DiscardedEvents = from.ReadPairs(SignalId.Read) });
}

/// <summary>Describes one step of a workflow method. A call has a child workflow, and a wait has none.</summary>
internal sealed record StepView(int Step, string Name, WorkflowId? Child, long DeadlineMs, string Source)
{
    private const int Fields = 5;

    private static readonly WireForm<StepView> Form = new WireForm<StepView>(Fields, WriteFields, ReadFields)
        .Then(
            static view => view.IsMessage,
            static (ref to, view) => to.Write(view.IsMessage),
            static (ref from, view) => view with { IsMessage = from.ReadBoolean() });

    /// <summary>True for a message to another workflow. <c>Child</c> is then the recipient, if the view has one.</summary>
    public bool IsMessage { get; init; }

    public static void Write(ref MessagePackWriter writer, StepView view) => Form.Write(ref writer, view);

    public static StepView Read(ref MessagePackReader reader) => Form.Read(ref reader);

    private static void WriteFields(ref MessagePackWriter writer, StepView view)
    {
        writer.Write(view.Step);
        writer.Write(view.Name);
        writer.WriteId(view.Child ?? default);
        writer.Write(view.DeadlineMs);
        writer.Write(view.Source);
    }

    private static StepView ReadFields(ref MessagePackReader from) =>
        new(from.ReadIndex(), from.ReadText(), from.ReadId().OrNull(), from.ReadCount(), from.ReadText());
}
