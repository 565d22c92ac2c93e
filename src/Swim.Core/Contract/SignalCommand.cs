using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>
/// Store an event for a workflow's tree. Answered with <see cref="Submitted"/>, at the workflow's acknowledgement level.
/// </summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">The workflow, or a child of it.</param>
/// <param name="Name">What waits name.</param>
/// <param name="EventId">The same ID is the same event.</param>
/// <param name="Payload">Canonical JSON.</param>
public sealed record SignalCommand(string Namespace, WorkflowId Id, string Name, string EventId, ReadOnlyMemory<byte> Payload)
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>Bytes of <see cref="Payload"/>.</summary>
    public const int PayloadBytesMax = 32 * 1024;

    /// <summary>The limit for <see cref="Wait"/>, in milliseconds.</summary>
    internal const int WaitMsMax = 30_000;

    /// <summary>How long to wait for the workflow method's reply. A signal with a positive wait is a request.</summary>
    internal TimeSpan Wait { get; init; }

    /// <summary>
    /// True if a rejection may name the chain's newest run instead of the next one. That misses a duplicate in the runs in between.
    /// </summary>
    internal bool MaySkipRuns { get; init; }

    internal bool IsRequest => Wait > TimeSpan.Zero;

    internal override bool IsRead => false;

    internal override int OwnerLevel => IsRequest ? JournalLimits.LevelOfChains : TaskFlow.Level;

    internal override int ClusterLevel => IsRequest ? JournalLimits.LevelOfChains : 0;

    internal override TimeSpan OwnTime => Wait;

    internal static WireForm<SignalCommand> Form => CommandForm.Of<SignalCommand>(
        3,
        static (ref to, signal) =>
        {
            to.Write(signal.Name);
            to.Write(signal.EventId);
            to.Write(signal.Payload.Span);
        },
        static (ref from, space, id) => new(space, id, from.ReadText(1_024), from.ReadText(1_024), from.ReadBinary(PayloadBytesMax)))
        .Then(
            0,
            static signal => signal.IsRequest,
            static (ref to, signal) => to.Write((long)signal.Wait.TotalMilliseconds),
            static (ref from, signal) => signal with { Wait = TimeSpan.FromMilliseconds(from.ReadCount(WaitMsMax)) })
        .Then(
            JournalLimits.LevelOfChains,
            static signal => signal.MaySkipRuns,
            static (ref to, signal) => to.Write(signal.MaySkipRuns),
            static (ref from, signal) => signal with { MaySkipRuns = from.ReadBoolean() });
}
