using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Api.Wire;

/// <summary>
/// Encodes a workflow's merge report for replies between nodes. The report lists the tasks that ran twice during a partition, and the
/// consumers, which are attempts that used a replaced result. A missing report is encoded as nil. Each form starts with its number of
/// required fields, and each <c>Then</c> adds an optional field for nodes of that language level (feature version) or higher.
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
            Scheduling.Level,
            static run => run.StolenFrom != NodeId.None,
            static (ref to, run) => to.Write(run.StolenFrom.Value),
            static (ref from, run) => run with { StolenFrom = from.ReadNode() });

    private static readonly WireForm<TaskMerge> TaskForm = new(
        5,
        static (ref to, task, level) =>
        {
            to.Write(task.Task);
            to.Write(task.Generation);
            to.Write((byte)task.Why);
            to.Write(task.IsSameResult);
            RunForm.WriteList(ref to, task.Runs, level);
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
        static (ref to, report, level) =>
        {
            TaskForm.WriteList(ref to, report.Tasks, level);
            ConsumerForm.WriteList(ref to, report.Consumers, level);
            to.WriteIdFields(report.SupersededBy ?? default);
            to.Write(report.LatestUnixMs);
            to.Write(report.TaskCount);
            to.Write(report.ConsumerCount);
        },
        static (ref from) => new(
            from.ReadList(TaskForm.Read, MergeReport.ShownMax), from.ReadList(ConsumerForm.Read, MergeReport.ShownMax),
            from.ReadIdFields().OrNull(), from.ReadInt64(), from.ReadInt32(), from.ReadInt32()))
        .Then(
            JournalLimits.Level,
            static report => report.Fork is not null,
            static (ref to, report, level) => ForkReport.Form.Write(ref to, report.Fork, level),
            static (ref from, report) => report with { Fork = from.ReadOptional(ForkReport.Form.Read) });

    public static void Write(ref MessagePackWriter writer, MergeReport? report, int level) => Form.Write(ref writer, report, level);

    public static MergeReport? Read(ref MessagePackReader reader) => reader.ReadOptional(Form.Read);
}
