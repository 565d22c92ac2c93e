using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Serializes the <c>Dispatch</c> message. It has two inner forms, one for built-in tools and one for workers, and three envelopes that
/// carry further fields. Add new fields at the end of the inner forms.
/// </summary>
internal static class DispatchCodec
{
    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.DispatchWithPrivateHttp, new WireForm<Dispatch>(
            1,
            (ref to, dispatch) => table.Write(ref to, dispatch with { HasPrivateHttp = false }),
            (ref from) => (Dispatch)table.Read(ref from, MayBeInPrivateHttpEnvelope) with { HasPrivateHttp = true })
            .OnlyIf(static dispatch => dispatch.HasPrivateHttp));

        table.Add(MessageType.DispatchWithTerms, new WireForm<Dispatch>(
            5,
            (ref to, dispatch) =>
            {
                dispatch.Call!.Write(ref to);
                SchedulingCodec.WritePriority(ref to, dispatch.Preemptible);
                table.Write(ref to, dispatch with { Call = null, Preemptible = null });
            },
            (ref from) => Unwrap(CallTerms.Read(ref from), SchedulingCodec.ReadPriorityOrNil(ref from), table.Read(ref from, IsInnermost)))
            .OnlyIf(static dispatch => dispatch.Call is not null));

        table.Add(MessageType.PreemptibleDispatch, new WireForm<Dispatch>(
            2,
            (ref to, dispatch) =>
            {
                SchedulingCodec.WritePriority(ref to, dispatch.Preemptible);
                table.Write(ref to, dispatch with { Preemptible = null });
            },
            (ref from) => Unwrap(null, SchedulingCodec.ReadPriorityOrNil(ref from), table.Read(ref from, IsInnermost)))
            .OnlyIf(static dispatch => dispatch.Preemptible is not null));

        table.Add(MessageType.DispatchForWorker, new WireForm<Dispatch>(
            14,
            static (ref to, dispatch) =>
            {
                var options = dispatch.ForWorker!;
                Write(ref to, dispatch);
                to.Write(dispatch.LeaseUntilUnixMs);
                to.Write(options.Group);
                to.Write(options.Capabilities);
                to.Write(options.Namespace);
                to.Write(options.Trace);
                to.Write(options.Checkpoint.Span);
            },
            static (ref from) => Read(ref from, minTimeoutTicks: 0) with
            {
                LeaseUntilUnixMs = from.ReadCount(),
                ForWorker = new WorkerTerms(from.ReadCount(), from.ReadText(), from.ReadText(), from.ReadText(), from.ReadBinary()),
            })
            .Then(
                static dispatch => !dispatch.ForWorker!.Headers.IsEmpty,
                static (ref to, dispatch) => to.Write(dispatch.ForWorker!.Headers.Span),
                static (ref from, dispatch) =>
                    dispatch with
                    {
                        ForWorker = dispatch.ForWorker! with { Headers = from.ReadBinary(SubmissionOptions.HeaderJsonBytesMax) },
                    })
            .Then(
                static dispatch => dispatch.ForWorker!.Decide is not null,
                static (ref to, dispatch) => to.WriteOptional(dispatch.ForWorker!.Decide, DecisionRequest.Write),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { Decide = from.ReadOptional(DecisionRequest.Read) } })
            .Then(
                static dispatch => dispatch.ForWorker!.CountedAttempt > 0,
                static (ref to, dispatch) => to.Write(dispatch.ForWorker!.CountedAttempt),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { CountedAttempt = (int)from.ReadCount(int.MaxValue) } })
            .Then(
                static dispatch => dispatch.ForWorker!.MaxAttempts > 0,
                static (ref to, dispatch) => to.Write(dispatch.ForWorker!.MaxAttempts),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { MaxAttempts = (int)from.ReadCount(int.MaxValue) } })
            .Then(
                static dispatch => dispatch.RunsAtMostOnce,
                static (ref to, dispatch) => to.Write(dispatch.RunsAtMostOnce),
                static (ref from, dispatch) => dispatch with { RunsAtMostOnce = from.ReadBoolean() })
            .Then(
                static dispatch => dispatch.ForWorker!.HasJobDefaults,
                static (ref to, dispatch) => to.Write(dispatch.ForWorker!.HasJobDefaults),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { HasJobDefaults = from.ReadBoolean() } })
            .Then(
                static dispatch => dispatch.ForWorker!.IsRecurringJob,
                static (ref to, dispatch) => to.Write(dispatch.ForWorker!.IsRecurringJob),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { IsRecurringJob = from.ReadBoolean() } })
            .Then(
                static dispatch => dispatch.ForWorker!.Job is not null,
                static (ref to, dispatch) => AssignedJob.Form.Write(ref to, dispatch.ForWorker!.Job),
                static (ref from, dispatch) =>
                    dispatch with { ForWorker = dispatch.ForWorker! with { Job = from.ReadOptional(AssignedJob.Form.Read) } })
            .OnlyIf(static dispatch => dispatch.ForWorker is not null));

        table.Add(MessageType.Dispatch, new WireForm<Dispatch>(8, Write, static (ref from) => Read(ref from, minTimeoutTicks: 1))
            .Then(
                static dispatch => dispatch.LeaseUntilUnixMs != 0,
                static (ref to, dispatch) => to.Write(dispatch.LeaseUntilUnixMs),
                static (ref from, dispatch) => dispatch with { LeaseUntilUnixMs = from.ReadCount(long.MaxValue) })
            .Then(
                static dispatch => dispatch.RunsAtMostOnce,
                static (ref to, dispatch) => to.Write(dispatch.RunsAtMostOnce),
                static (ref from, dispatch) => dispatch with { RunsAtMostOnce = from.ReadBoolean() }));
    }

    private static bool IsInnermost(MessageType type) => type is MessageType.Dispatch or MessageType.DispatchForWorker;

    private static bool MayBeInPrivateHttpEnvelope(MessageType type) =>
        IsInnermost(type) || type is MessageType.DispatchWithTerms or MessageType.PreemptibleDispatch;

    private static Dispatch Unwrap(CallTerms? call, Priority? preemptible, PeerMessage inner) =>
        (Dispatch)inner with { Call = call, Preemptible = preemptible };

    private static void Write(ref MessagePackWriter writer, Dispatch dispatch)
    {
        dispatch.Attempt.Write(ref writer);
        writer.Write(dispatch.PlannerEpoch);
        writer.Write(dispatch.ExecutorEpoch);
        writer.Write(dispatch.CreditsUsed);
        writer.Write(dispatch.Tool);
        writer.Write(dispatch.Arguments.Span);
        writer.Write(dispatch.Timeout.Ticks);
        writer.Write(dispatch.TaskName);
    }

    // A timeout of zero is valid only for a worker's task, because only a handler has a default timeout of its own.
    private static Dispatch Read(ref MessagePackReader reader, long minTimeoutTicks)
    {
        var dispatch = new Dispatch(
            AttemptId.Read(ref reader), reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadCount(), reader.ReadText(),
            reader.ReadBinary(), new TimeSpan(reader.ReadCount(366 * TimeSpan.TicksPerDay)));
        Malformed.ThrowUnless(dispatch.Timeout.Ticks >= minTimeoutTicks, "a tool of the node has a timeout");
        return dispatch with { TaskName = reader.ReadText() };
    }
}
