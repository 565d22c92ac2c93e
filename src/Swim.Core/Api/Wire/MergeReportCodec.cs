using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Encodes a workflow's merge report for replies between nodes. The report lists the tasks that ran twice during a partition, and the
/// consumers, which are attempts that used a replaced result. A missing report is encoded as nil.
/// </summary>
internal static class MergeReportCodec
{
    private static readonly WireForm<TaskRun> RunForm = new WireForm<TaskRun>(
        7,
        static (ref to, run) =>
        {
            to.Write(run.Attempt);
            to.Write(run.Executor.Value);
            to.Write(run.CommittedBy.Value);
            to.Write(run.Timestamp.Value);
            to.Write(run.IsSuccess);
            to.Write(run.ResultHash);
            to.Write(run.ErrorCode);
        },
        static (ref from) => new(
            from.ReadInt32(), from.ReadNode(), from.ReadNode(), new HlcTimestamp(from.ReadUInt64()), from.ReadBoolean(), from.ReadUInt64(),
            from.ReadText()))
        .Then(
            static run => run.StolenFrom != NodeId.None,
            static (ref to, run) => to.Write(run.StolenFrom.Value),
            static (ref from, run) => run with { StolenFrom = from.ReadNode() });

    private static readonly WireForm<TaskMerge> TaskForm = new(
        5,
        static (ref to, task) =>
        {
            to.Write(task.Task);
            to.Write(task.Generation);
            to.Write((byte)task.Why);
            to.Write(task.IsSameResult);
            RunForm.WriteList(ref to, task.Runs);
        },
        static (ref from) => new(
            from.ReadText(), from.ReadInt32(), from.ReadOneOf(WinReason.Rank, WinReason.Attempt), from.ReadBoolean(),
            from.ReadList(RunForm.Read, MergeReport.NamedMax)));

    private static readonly WireForm<FedConsumer> ConsumerForm = new(
        6,
        static (ref to, consumer) =>
        {
            to.Write(consumer.Task);
            to.Write(consumer.Generation);
            to.Write(consumer.Attempt);
            to.Write(consumer.Executor.Value);
            to.WriteTexts(consumer.Inputs);
            to.Write((byte)consumer.Answer);
        },
        static (ref from) => new(
            from.ReadText(), from.ReadInt32(), from.ReadInt32(), from.ReadNode(),
            from.ReadList(static (ref inner) => inner.ReadText(), MergeReport.NamedMax),
            from.ReadOneOf(FlipAnswer.Accepted, FlipAnswer.Open)));

    private static readonly WireForm<MergeReport> Form = new WireForm<MergeReport>(
        7,
        static (ref to, report) =>
        {
            TaskForm.WriteList(ref to, report.Tasks);
            ConsumerForm.WriteList(ref to, report.Consumers);
            to.WriteIdFields(report.SupersededBy ?? default);
            to.Write(report.LatestUnixMs);
            to.Write(report.TaskCount);
            to.Write(report.ConsumerCount);
        },
        static (ref from) => new(
            from.ReadList(TaskForm.Read, MergeReport.ShownMax), from.ReadList(ConsumerForm.Read, MergeReport.ShownMax),
            from.ReadIdFields().OrNull(), from.ReadInt64(), from.ReadInt32(), from.ReadInt32()))
        .Then(
            static report => report.Fork is not null,
            static (ref to, report) => ForkReport.Form.Write(ref to, report.Fork),
            static (ref from, report) => report with { Fork = from.ReadOptional(ForkReport.Form.Read) });

    public static void Write(ref MessagePackWriter writer, MergeReport? report) => Form.Write(ref writer, report);

    /// <summary>
    /// Writes the report as input for a view's fingerprint, which covers only the required fields. Nodes of different releases compare
    /// fingerprints, so clear any new field here.
    /// </summary>
    public static void WriteForFingerprint(ref MessagePackWriter writer, MergeReport? report) =>
        Write(ref writer, report is null ? null : report with { Fork = null, Tasks = [.. report.Tasks.Select(WithoutStolenFrom)] });

    public static MergeReport? Read(ref MessagePackReader reader) => reader.ReadOptional(Form.Read);

    private static TaskMerge WithoutStolenFrom(TaskMerge task) =>
        task with { Runs = [.. task.Runs.Select(static run => run with { StolenFrom = NodeId.None })] };
}
