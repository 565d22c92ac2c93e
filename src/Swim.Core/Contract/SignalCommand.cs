using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Sends a signal, also called an event, to a workflow and its children. The reply is <see cref="Submitted"/>, and is sent when the signal
/// is as durable as the workflow's submission requested.
/// </summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow, or one of its children.</param>
/// <param name="Name">The name by which waits refer to the event.</param>
/// <param name="EventId">Identifies the event. Signals with the same ID are duplicates of one event.</param>
/// <param name="Payload">The payload, as JSON.</param>
internal sealed record SignalCommand(string Namespace, WorkflowId Id, string Name, string EventId, ReadOnlyMemory<byte> Payload)
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>The size limit for <see cref="Payload"/>, in bytes.</summary>
    public const int PayloadBytesMax = 32 * 1024;

    /// <summary>The limit for <see cref="Wait"/>, in milliseconds.</summary>
    internal const int WaitMsMax = 30_000;

    /// <summary>The error code for a request whose deadline passed before its handler started.</summary>
    internal const string Expired = "REQUEST_EXPIRED";

    /// <summary>How long to wait for the workflow method's reply. A signal with a positive wait is a request.</summary>
    internal TimeSpan Wait { get; init; }

    /// <summary>
    /// If the workflow method has continued as a new run, the signal is rejected, and the rejection names the run to try next. If this is
    /// true, the rejection may name the newest run instead of the direct successor. A duplicate of this signal in the skipped runs is then
    /// not detected.
    /// </summary>
    internal bool MaySkipRuns { get; init; }

    /// <summary>
    /// True if an earlier run has named this run as its successor. A quorum has then stored it, so it was deleted if most owners lack it.
    /// Only the forwarding node needs this, so it isn't sent to the owners.
    /// </summary>
    internal bool IsForSuccessor { get; init; }

    /// <summary>True if the application chose the event ID, so that later runs of the workflow must remember it.</summary>
    internal bool HasCustomId { get; init; }

    /// <summary>The headers for the steps that handle the signal, encoded as in <see cref="SubmissionOptions.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>The wall-clock time from which the request must not be given to its handler, or 0 for none.</summary>
    internal long DeadlineMs { get; init; }

    /// <summary>The run of the workflow method that sends this signal as a step, or zero if a client sends it.</summary>
    internal WorkflowId Sender { get; init; }

    internal bool IsRequest => Wait > TimeSpan.Zero;

    internal override bool IsRead => false;

    internal override TimeSpan ServiceTime => Wait;

    internal static WireForm<SignalCommand> Form => CommandForm.Of<SignalCommand>(
        3,
        static (ref to, signal) =>
        {
            to.Write(signal.Name);
            to.Write(signal.EventId);
            to.Write(signal.Payload.Span);
        },
        static (ref from, ns, id) => new(ns, id, from.ReadText(1_024), from.ReadText(1_024), from.ReadBinary(PayloadBytesMax)))
        .Then(
            static signal => signal.IsRequest,
            static (ref to, signal) => to.Write((long)signal.Wait.TotalMilliseconds),
            static (ref from, signal) => signal with { Wait = TimeSpan.FromMilliseconds(from.ReadCount(WaitMsMax)) })
        .Then(
            static signal => signal.MaySkipRuns,
            static (ref to, signal) => to.Write(signal.MaySkipRuns),
            static (ref from, signal) => signal with { MaySkipRuns = from.ReadBoolean() })
        .Then(
            static signal => signal.HasCustomId,
            static (ref to, signal) => to.Write(signal.HasCustomId),
            static (ref from, signal) => signal with { HasCustomId = from.ReadBoolean() })
        .Then(
            static signal => !signal.Headers.IsEmpty,
            static (ref to, signal) => to.Write(signal.Headers.Span),
            static (ref from, signal) => signal with { Headers = from.ReadBinary(SubmissionOptions.HeaderJsonBytesMax) })
        .Then(
            static signal => signal.DeadlineMs > 0,
            static (ref to, signal) => to.Write(signal.DeadlineMs),
            static (ref from, signal) => signal with { DeadlineMs = from.ReadCount(DecisionCommand.DeadlineMsMax) })
        .Then(
            static signal => signal.Sender != default,
            static (ref to, signal) => to.WriteId(signal.Sender),
            static (ref from, signal) => signal with { Sender = from.ReadId() });
}
