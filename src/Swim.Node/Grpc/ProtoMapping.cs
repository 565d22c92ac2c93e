using System.Globalization;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Workers;
using Swim.V1;
using TaskState = Swim.V1.TaskState;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts the core's workflows, tasks and members to the API's protobuf messages. The core's and the API's enums deliberately have the
/// same values, so most of them can be cast.
/// </summary>
internal static class ProtoMapping
{
    public static Workflow ToProto(WorkflowView view) => ToProto(view, null, null);

    /// <summary>Converts a workflow, and reuses the task messages of the previous conversion for the tasks that haven't changed.</summary>
    public static Workflow ToProto(WorkflowView view, WorkflowView? previousView, Workflow? previousMessage)
    {
        var workflow = new Workflow
        {
            WorkflowId = view.Id.ToString(),
            Name = view.Name,
            Namespace = view.Namespace,
            SubmittedBy = view.SubmittedBy,
            CancelledBy = view.CancelledBy,
            State = (WorkflowState)view.State,
            Layers = view.Layers,
            Paused = view.Facts?.IsPaused == true,
            OutputError = view.Facts?.OutputError ?? "",
            Rollback = RollbackMapping.ToProto(view.Facts?.Rollback),
            ParentId = view.Facts?.Parent?.ToString() ?? "",
            CreatedUnixMs = view.CreatedUnixMs,
            FinishedUnixMs = view.FinishedUnixMs,
            Durable = ToProto(view.Durable),
            SupersededBy = view.SupersededBy?.ToString() ?? "",
            Merges = MergeMapping.ToProto(view.Merges),
            Activity = ToProto(view.Brief?.Activity),
            DueUnixMs = view.Brief?.DueUnixMs ?? 0,
            Key = view.Brief?.Key ?? "",
            InputSummary = view.Brief?.Input ?? "",
            Method = view.Brief?.IsMethod == true ? new() : null,
            Chain = Serving.JournalMapping.ToProto(view.Brief?.Chain),
        };
        if (view.Facts?.Labels is { Count: > 0 } labels) RunLabels.AddTo(workflow.Labels, labels);
        workflow.Tasks.Capacity = view.Tasks.Count;
        for (var index = 0; index < view.Tasks.Count; index++)
            workflow.Tasks.Add(
                index < previousView?.Tasks.Count && ReferenceEquals(view.Tasks[index], previousView.Tasks[index])
                    ? previousMessage!.Tasks[index]
                    : ToProto(view.Tasks[index]));

        // A job's output is its task's result, which is decoded only once.
        workflow.OutputJson = view.Tasks is [.., var last] && last.Output.Equals(view.Output)
            ? workflow.Tasks[^1].OutputJson
            : Text(view.Output);
        return workflow;
    }

    public static WorkflowActivity ToProto(RunActivity? activity) => (WorkflowActivity)(activity ?? RunActivity.None);

    public static V1.AckLevel ToProto(Swim.Core.Contract.AckLevel level) => (V1.AckLevel)level;

    public static Swim.Core.Contract.AckLevel FromProto(V1.AckLevel level) =>
        Enum.IsDefined(level)
            ? (Swim.Core.Contract.AckLevel)level
            : throw ApiErrors.Invalid($"ack {(int)level} is not a level. Use a value of AckLevel.");

    public static Member ToProto(MemberRecord member, NodeId self, TimeSpan? roundTrip, bool isFlapping) => new()
    {
        NodeId = member.Id.ToString(),
        Name = member.Meta.Name,
        State = ToProto(member.State),
        Host = member.Meta.Host,
        GrpcPort = member.Meta.GrpcPort,
        HttpPort = member.Meta.HttpPort,
        UdpPort = member.Meta.UdpPort,
        Zone = member.Meta.Zone,
        Epoch = member.Epoch,
        Incarnation = member.Incarnation,
        Self = member.Id == self,
        Capabilities = { member.Meta.CapabilityList() },
        Draining = member.Meta.IsDraining,
        Leaving = member.Meta.IsLeaving,
        Slots = member.Meta.Slots,
        RttUs = Micros(roundTrip),
        Weight = member.Meta.Weight,
        CentreShare = member.Meta.CentreShare,
        Ephemeral = member.Meta.IsEphemeral,
        Flapping = isFlapping,
        CutOff = member.IsLive && member.Meta.Links.IsCutOff,
        ProtocolOldest = member.Meta.Versions.Oldest,
        ProtocolNewest = member.Meta.Versions.Newest,
        Tags = { MemberTags.PairsOf(member.Meta.Tags).ToDictionary() },
    };

    /// <summary>Converts a duration to whole microseconds, or to -1 if it is null.</summary>
    public static long Micros(TimeSpan? time) => time is { } value ? (long)value.TotalMicroseconds : -1;

    public static Problem ToProto(Swim.Core.Workflows.DocumentError error) =>
        new() { Message = error.Message, Line = error.Line, Column = error.Column, Suggestion = error.Suggestion };

    public static MemberReach ToProto(MemberRecord member, PeerReach? reach, Now now) => new()
    {
        NodeId = member.Id.ToString(),
        Name = member.Meta.Name,
        State = ToProto(member.State),
        Host = member.Meta.Host,
        GrpcPort = member.Meta.GrpcPort,
        UdpPort = member.Meta.UdpPort,
        Way = reach is null || !member.IsLive ? V1.ReachWay.Unspecified : (V1.ReachWay)((int)reach.Way + 1),
        Missed = reach?.Missed ?? 0,
        HeardMs = reach is null ? -1 : (long)now.Since(reach.HeardTicks).TotalMilliseconds,
    };

    public static V1.MemberState ToProto(Swim.Core.Membership.MemberState state) => (V1.MemberState)((int)state + 1);

    public static string Hex(ulong value) => value.ToString("x16", CultureInfo.InvariantCulture);

    private static V1.Task ToProto(TaskView view)
    {
        var task = new V1.Task
        {
            Id = view.Id,
            Tool = view.Tool,
            State = (TaskState)view.State,
            Attempt = view.Attempt,
            Executor = view.Executor == NodeId.None ? "" : view.Executor.ToString(),
            OutputJson = Text(view.Output),
            OutputBytes = view.OutputBytes,
            Generation = view.Generation,
            DroppedAttempts = view.DroppedAttempts,
            StartedUnixMs = view.StartedUnixMs,
            FinishedUnixMs = view.FinishedUnixMs,
        };
        if (view.Failure is { Code.Length: > 0 } failure)
            task.Error = new Error { Code = failure.Code, Message = failure.Message, Retryable = failure.Retryable };
        if (view.Child is { } child) task.ChildId = child.ToString();
        if (view.Progress is var (millionths, message))
            task.Progress = new V1.TaskProgress { Fraction = (double)millionths / Core.Contract.TaskProgress.Whole, Message = message };
        if (view.DependsOn.Count > 0) task.DependsOn.AddRange(view.DependsOn);
        if (view.StaleInputs.Count > 0) task.StaleInputs.AddRange(view.StaleInputs);
        if (view.Attempts.Count > 0) task.Attempts.AddRange(view.Attempts.Select(ToProto));
        return task;
    }

    private static TaskAttempt ToProto(AttemptView view) => new()
    {
        Attempt = view.Attempt,
        Generation = view.Generation,
        Executor = view.Executor.ToString(),
        Error = view.Failure.Code.Length == 0 ? null : new Error { Code = view.Failure.Code, Message = view.Failure.Message },
        FinishedUnixMs = view.EndedUnixMs,
        Stdout = OutputText.Of(view.Written.StandardOutput.Span),
        Stderr = OutputText.Of(view.Written.StandardError.Span),
    };

    private static string Text(ReadOnlyMemory<byte> json) => Encoding.UTF8.GetString(json.Span);
}
