using System.Buffers;
using MessagePack;
using Swim.Core.Api.Schedules;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Bytes of a forwarded command's answer. Reading throws <see cref="MessagePackSerializationException"/>.</summary>
internal static class ReplyCodec
{
    /// <param name="writer">Where to.</param>
    /// <param name="reply">What to say.</param>
    /// <param name="withAttempts">False: the asker is a node of an earlier version, and reads tasks without their past attempts.</param>
    public static void Write(ref MessagePackWriter writer, Reply reply, bool withAttempts)
    {
        switch (reply)
        {
            case Shown r when PrincipalCodec.HasNames(r.View): PrincipalCodec.Write(ref writer, r, withAttempts); break;
            case TokenRevoked r: Head(ref writer, 17, 1); writer.Write((byte)r.Acked); break;
            case Submitted r:
                Head(ref writer, 1, 4);
                WriteId(ref writer, r.Id);
                writer.Write((byte)r.Acked);
                writer.Write(r.Existing);
                break;
            case ScheduleShown r: Head(ref writer, 14, 2); ScheduleCodec.Write(ref writer, r); break;
            case NamespacesShown r: Head(ref writer, 15, 1); writer.WriteList(r.All, static (ref to, one) => one.Write(ref to)); break;
            case NamespaceUse r: Head(ref writer, 24, 1); r.Write(ref writer); break;
            case Operated r: Head(ref writer, 12, 3); OperationCodec.Write(ref writer, r); break;
            case HistoryShown r: Head(ref writer, 13, 2); OperationCodec.Write(ref writer, r); break;
            case Shown { View.Facts: not null } r: OperationCodec.WriteWithFacts(ref writer, r, withAttempts); break;
            case Shown r:
                Head(ref writer, r.IsChanges ? (byte)10 : (byte)2, r.Page is null ? 14 : 15);
                WriteView(ref writer, withAttempts ? r.View : WithoutProgress(r.View), withAttempts);
                if (r.Page is { } page) writer.WritePair(page);
                break;
            case CancelAccepted r:
                Head(ref writer, 3, 1);
                writer.Write((byte)r.State);
                break;
            case Refused r:
                Head(ref writer, 4, r.RetryAfter > TimeSpan.Zero ? 4 : 3);
                writer.Write((byte)r.Reason);
                writer.Write(r.Code);
                writer.Write(r.Message);
                if (r.RetryAfter > TimeSpan.Zero) writer.Write(r.RetryAfter.Ticks);
                break;
            case Listed r:
                Head(ref writer, 5, 3);
                writer.WriteArrayHeader(r.Workflows.Count);
                foreach (var summary in r.Workflows) WriteSummary(ref writer, summary, withAttempts);
                writer.Write(r.HasMore);
                writer.Write(r.Missing.Bytes);
                break;
            case MemberRemoved r:
                Head(ref writer, 6, 6);
                writer.Write(r.Node.Value);
                writer.Write(r.Epoch);
                writer.Write(r.Existing);
                writer.Write((byte)r.Acked);
                writer.Write(r.Reachable);
                writer.Write(r.Members);
                break;
            case Explained r: WriteExplained(ref writer, r); break;
            case LevelAccepted r:
                Head(ref writer, 8, 2);
                writer.Write(r.Level);
                writer.Write((byte)r.Acked);
                break;
            case LogsShown r:
                WriteLogs(ref writer, r);
                break;
            default:
                Invariant.Holds(false, "every reply has bytes");
                break;
        }
    }

    /// <summary>Names a view by all it shows: equal on nodes that show the same; never zero.</summary>
    public static ulong HashOf(WorkflowView view)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        var writer = new MessagePackWriter(buffer);
        WriteView(ref writer, view, withAttempts: false);
        writer.Flush();
        return Math.Max(1, StableHash.Of(buffer.WrittenSpan));
    }

    public static Reply Read(ref MessagePackReader reader)
    {
        var length = reader.ReadArrayHeader();
        var type = reader.ReadByte();
        return (type, length - 1) switch
        {
            (1, 4) => new Submitted(ReadId(ref reader), (AckLevel)reader.ReadByte(), reader.ReadBoolean()),
            (2 or 10, 14) => new Shown(ReadView(ref reader)) { IsChanges = type == 10 },
            (2, 15) => new Shown(ReadView(ref reader)) { Page = reader.ReadPair() },
            (OperationCodec.FactsType, 2) => OperationCodec.ReadWithFacts(ref reader),
            (12, 3) => new Operated((AckLevel)reader.ReadByte(), reader.ReadTexts(), reader.ReadIndex()),
            (13, 2) => new HistoryShown(reader.ReadList(OperationCodec.ReadEntry), reader.ReadBoolean()),
            (14, 2) => new ScheduleShown(reader.ReadOptional(ScheduleView.Read), (AckLevel)reader.ReadByte()),
            (15, 1) => new NamespacesShown(reader.ReadList(NamespaceLimits.Read)),
            (24, 1) => NamespaceUse.Read(ref reader),
            (3, 1) => new CancelAccepted((WorkflowState)reader.ReadByte()),
            (4, 3 or 4) => new Refused((RefusalReason)reader.ReadByte(), Text(ref reader), Text(ref reader))
            {
                RetryAfter = new TimeSpan(length - 1 == 4 ? reader.ReadCount() : 0),
            },
            (7, 7) => new Explained(ReadId(ref reader), (WorkflowState)reader.ReadByte(), new NodeId(reader.ReadUInt64()), new NodeId(reader.ReadUInt64()), ReadExplanations(ref reader), reader.ReadInt32()),
            (6, 6) => new MemberRemoved(new NodeId(reader.ReadUInt64()), reader.ReadUInt64(), reader.ReadBoolean(), (AckLevel)reader.ReadByte(), reader.ReadInt32(), reader.ReadInt32()),
            (9, 4) => new LogsShown(ReadTask(ref reader), reader.ReadInt32(), reader.ReadList(LogEntry.Read), reader.ReadInt64()),
            (PrincipalCodec.Type, 3) => PrincipalCodec.ReadShown(ref reader),
            (17, 1) => new TokenRevoked((AckLevel)reader.ReadByte()),
            (8, 2) => new LevelAccepted(reader.ReadInt32(), (AckLevel)reader.ReadByte()),
            (5, 3) => new Listed(ReadSummaries(ref reader), reader.ReadBoolean(), CommandCodec.Buckets(ref reader)),
            _ => throw new MessagePackSerializationException("This version does not know the reply."),
        };
    }

    private static void WriteLogs(ref MessagePackWriter writer, LogsShown logs)
    {
        Head(ref writer, 9, 4);
        WriteTask(ref writer, logs.Task, withAttempts: true);
        writer.Write(logs.Attempt);
        writer.WriteList(logs.Entries, LogEntry.Write);
        writer.Write(logs.Next);
    }

    private static void WriteExplained(ref MessagePackWriter writer, Explained reply)
    {
        Head(ref writer, 7, 7);
        WriteId(ref writer, reply.Id);
        writer.Write((byte)reply.State);
        writer.Write(reply.AnsweredBy.Value);
        writer.Write(reply.Planner.Value);
        writer.WriteArrayHeader(reply.Tasks.Count);
        foreach (var task in reply.Tasks) WriteExplanation(ref writer, task);
        writer.Write(reply.More);
    }

    private static WorkflowView WithoutProgress(WorkflowView view) =>
        view with { Tasks = [.. view.Tasks.Select(static task => task.Progress is null ? task : task with { Progress = null })] };

    private static void WriteExplanation(ref MessagePackWriter writer, TaskExplanation task)
    {
        writer.WriteArrayHeader(6);
        writer.Write(task.Task);
        writer.Write((byte)task.State);
        writer.Write((byte)task.Reason);
        writer.Write(task.Text);
        writer.Write(task.SinceUnixMs);
        writer.Write(task.UntilUnixMs);
    }

    private static TaskExplanation[] ReadExplanations(ref MessagePackReader reader)
    {
        var count = reader.ReadArrayHeader();
        if (count > Explained.TasksMax) throw new MessagePackSerializationException("There are too many explanations.");
        var tasks = new TaskExplanation[count];
        for (var i = 0; i < count; i++)
        {
            if (reader.ReadArrayHeader() != 6) throw new MessagePackSerializationException("An explanation must have 6 fields.");
            tasks[i] = new TaskExplanation(Text(ref reader), (TaskState)reader.ReadByte(), (WaitReason)reader.ReadByte(), Text(ref reader), reader.ReadInt64(), reader.ReadInt64());
        }

        return tasks;
    }

    private static void WriteView(ref MessagePackWriter writer, WorkflowView view, bool withAttempts)
    {
        WriteHead(ref writer, view);
        foreach (var task in view.Tasks) WriteTask(ref writer, task, withAttempts && task.Attempts.Count > 0);
        WriteRest(ref writer, view, withAttempts);
    }

    /// <summary>What stands before the tasks of a view.</summary>
    public static void WriteHead(ref MessagePackWriter writer, WorkflowView view)
    {
        WriteId(ref writer, view.Id);
        writer.Write(view.Namespace);
        writer.Write(view.Name);
        writer.Write((byte)view.State);
        writer.WriteArrayHeader(view.Tasks.Count);
    }

    /// <summary>What stands behind the tasks of a view.</summary>
    public static void WriteRest(ref MessagePackWriter writer, WorkflowView view, bool withSteals)
    {
        writer.Write(view.Output.Span);
        writer.Write(view.Layers);
        writer.Write(view.CreatedUnixMs);
        writer.Write(view.FinishedUnixMs);
        writer.Write((byte)view.Durable);
        WriteId(ref writer, view.SupersededBy ?? default);
        MergeReportCodec.Write(ref writer, view.Merges, withSteals);
    }

    private static WorkflowView ReadView(ref MessagePackReader reader)
    {
        var id = ReadId(ref reader);
        var @namespace = Text(ref reader);
        var name = Text(ref reader);
        var state = (WorkflowState)reader.ReadByte();
        var tasks = new List<TaskView>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--) tasks.Add(ReadTask(ref reader));
        return new WorkflowView(
            id, @namespace, name, state, tasks, Bytes(ref reader), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64(), (AckLevel)reader.ReadByte(),
            ReadId(ref reader) is var holder && holder == default ? null : holder)
        {
            Merges = MergeReportCodec.Read(ref reader),
        };
    }

    /// <summary>A task as its fingerprint has it: without past attempts.</summary>
    public static void WriteTask(ref MessagePackWriter writer, TaskView task) => WriteTask(ref writer, task, withAttempts: false);

    private static void WriteTask(ref MessagePackWriter writer, TaskView task, bool withAttempts)
    {
        writer.WriteArrayHeader(task.Child is not null ? 18 : task.Progress is not null ? 17 : withAttempts ? 16 : 15);
        writer.Write(task.Id);
        writer.Write(task.Tool);
        writer.WriteArrayHeader(task.DependsOn.Count);
        foreach (var dependency in task.DependsOn) writer.Write(dependency);
        writer.Write((byte)task.State);
        writer.Write(task.Attempt);
        writer.Write(task.Executor.Value);
        writer.Write(task.Output.Span);
        writer.Write(task.OutputBytes);
        // Without a code nothing but that is told, as by nodes of earlier versions: views of one task have the same bytes.
        var told = task.Failure is { Code.Length: > 0 } ? task.Failure : null;
        writer.Write(told?.Code);
        writer.Write(told?.Message);
        writer.Write(task.Failure?.Retryable ?? false);
        writer.Write(task.StartedUnixMs);
        writer.Write(task.FinishedUnixMs);
        writer.Write(task.Generation);
        writer.WriteArrayHeader(task.StaleInputs.Count);
        foreach (var input in task.StaleInputs) writer.Write(input);
        var hasMore = task is not { Progress: null, Child: null };
        if (withAttempts || hasMore) WriteAttempts(ref writer, withAttempts ? task.Attempts : []);
        if (hasMore) TaskProgress.Write(ref writer, task.Progress);
        if (task.Child is { } child) writer.WriteId(child);
    }

    private static void WriteAttempts(ref MessagePackWriter writer, IReadOnlyList<AttemptView> attempts)
    {
        writer.WriteArrayHeader(attempts.Count);
        foreach (var attempt in attempts)
        {
            writer.WriteArrayHeader(7);
            writer.Write(attempt.Generation);
            writer.Write(attempt.Attempt);
            writer.Write(attempt.Executor.Value);
            writer.Write(attempt.Failure.Code);
            writer.Write(attempt.Failure.Message);
            writer.Write(attempt.EndedUnixMs);
            writer.Write(attempt.Written.Encode());
        }
    }

    private static List<AttemptView> ReadAttempts(ref MessagePackReader reader)
    {
        var attempts = new List<AttemptView>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--)
        {
            if (reader.ReadArrayHeader() != 7) throw new MessagePackSerializationException("An attempt must have 7 fields.");
            attempts.Add(new AttemptView(
                reader.ReadInt32(), reader.ReadInt32(), new NodeId(reader.ReadUInt64()), new TaskFailure(Text(ref reader), Text(ref reader), false), reader.ReadInt64(),
                OutputTail.Decode(Bytes(ref reader)) ?? throw new MessagePackSerializationException("The end of an output is malformed.")));
        }

        return attempts;
    }

    private static TaskView ReadTask(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        if (fields is < 15 or > 18) throw new MessagePackSerializationException("A task must have 15 to 18 fields.");
        var id = Text(ref reader);
        var tool = Text(ref reader);
        var dependsOn = Texts(ref reader);
        return new TaskView(
            id, tool, dependsOn, (TaskState)reader.ReadByte(), reader.ReadInt32(), new NodeId(reader.ReadUInt64()), Bytes(ref reader), reader.ReadInt32(),
            ReadFailure(ref reader), reader.ReadInt64(), reader.ReadInt64())
        {
            Generation = reader.ReadInt32(),
            StaleInputs = Texts(ref reader),
            Attempts = fields > 15 ? ReadAttempts(ref reader) : [],
            Progress = fields > 16 ? TaskProgress.Read(ref reader) : null,
            Child = fields > 17 ? reader.ReadId() : null,
        };
    }

    private static TaskFailure? ReadFailure(ref MessagePackReader reader)
    {
        var (code, message, isRetryable) = (reader.ReadString(), reader.ReadString(), reader.ReadBoolean());
        return code is null && !isRetryable ? null : new TaskFailure(code ?? "", message ?? "", isRetryable);
    }

    private static List<string> Texts(ref MessagePackReader reader)
    {
        var texts = new List<string>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--) texts.Add(Text(ref reader));
        return texts;
    }

    private static void WriteSummary(ref MessagePackWriter writer, WorkflowSummary summary, bool withSteals)
    {
        writer.WriteArrayHeader(summary.Facts is null ? 10 : 11);
        WriteId(ref writer, summary.Place.Id);
        writer.Write(summary.Place.Created.Value);
        writer.Write(summary.Name);
        writer.Write((byte)summary.State);
        writer.Write(summary.Tasks);
        writer.Write(summary.TasksDone);
        writer.Write(summary.TasksFailed);
        writer.Write(summary.FinishedUnixMs);
        MergeReportCodec.Write(ref writer, summary.Merges, withSteals);
        summary.Facts?.Write(ref writer);
    }

    private static List<WorkflowSummary> ReadSummaries(ref MessagePackReader reader)
    {
        var left = reader.ReadArrayHeader();
        if (left > ListCommand.LimitMax) throw new MessagePackSerializationException("A list is longer than a page.");
        var summaries = new List<WorkflowSummary>();
        for (; left > 0; left--) summaries.Add(ReadSummary(ref reader));
        return summaries;
    }

    private static WorkflowSummary ReadSummary(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        if (fields is not (10 or 11)) throw new MessagePackSerializationException("A summary must have 10 or 11 fields.");
        var id = ReadId(ref reader);
        return new WorkflowSummary(
            new ListPlace(new HlcTimestamp(reader.ReadUInt64()), id), Text(ref reader), (WorkflowState)reader.ReadByte(),
            reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64())
        {
            Merges = MergeReportCodec.Read(ref reader),
            Facts = fields > 10 ? RunFacts.Read(ref reader) : null,
        };
    }

    // The id stands as two fields of the reply.
    private static void WriteId(ref MessagePackWriter writer, WorkflowId id)
    {
        writer.Write(id.Place);
        writer.Write(id.Content);
    }

    private static WorkflowId ReadId(ref MessagePackReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    private static void Head(ref MessagePackWriter writer, byte type, int fields)
    {
        writer.WriteArrayHeader(fields + 1);
        writer.Write(type);
    }

    private static string Text(ref MessagePackReader reader) => reader.ReadString() ?? "";

    private static byte[] Bytes(ref MessagePackReader reader) =>
        reader.ReadBytes()?.ToArray() ?? throw new MessagePackSerializationException("Bytes are missing.");
}
