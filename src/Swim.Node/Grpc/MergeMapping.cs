using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.V1;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Node.Grpc;

/// <summary>
/// Converts merge reports, and lists of them, to the API's messages. A merge report describes the tasks of a workflow that ran twice, such
/// as on both sides of a partition, and which result was kept. The core's and the API's enums deliberately have the same values, so they
/// can be cast.
/// </summary>
internal static class MergeMapping
{
    private const int PageSizeDefault = 20;

    /// <summary>Creates the core's command for a request. Throws INVALID_ARGUMENT with the name of the invalid field.</summary>
    public static ListCommand FromProto(ListMergesRequest request, string @namespace)
    {
        if (request.PageSize is < 0 or > ListCommand.MergedLimitMax)
            throw ApiErrors.Invalid(
                $"page_size {request.PageSize} is out of range: give 1 to {ListCommand.MergedLimitMax}, or 0 for {PageSizeDefault}.");
        if (request.SinceUnixMs < 0) throw ApiErrors.Invalid($"since_unix_ms {request.SinceUnixMs} is out of range: give 0 or more.");
        var limit = request.PageSize == 0 ? PageSizeDefault : request.PageSize;
        return new ListCommand(@namespace, ListMapping.ParsePageToken(request.PageToken), limit, 0, "", "", BucketSet.All())
        {
            MergedSinceUnixMs = request.SinceUnixMs,
        };
    }

    public static ListMergesResponse ToProto(Listed listed, string @namespace)
    {
        var response = new ListMergesResponse
        {
            Incomplete = !listed.Missing.IsEmpty,
            BucketsUnreachable = listed.Missing.Count,
            NextPageToken = ListMapping.NextPageTokenOf(listed),
        };
        response.Workflows.AddRange(listed.Workflows.Select(summary => new WorkflowMerges
        {
            WorkflowId = summary.Place.Id.ToString(),
            Name = summary.Name,
            Namespace = @namespace,
            State = (WorkflowState)summary.State,
            Merges = ToProto(summary.Merges),
        }));
        return response;
    }

    /// <summary>Converts a report. Returns null if there is none.</summary>
    public static V1.MergeReport? ToProto(Swim.Core.Contract.MergeReport? report)
    {
        if (report is null) return null;
        var message = new V1.MergeReport
        {
            SupersededBy = report.SupersededBy?.ToString() ?? "",
            LatestUnixMs = report.LatestUnixMs,
            TaskCount = report.TaskCount,
            ConsumerCount = report.ConsumerCount,
            Fork = report.Fork is { } fork ? ToProto(fork) : null,
        };
        message.Tasks.AddRange(report.Tasks.Select(ToProto));
        message.Consumers.AddRange(report.Consumers.Select(ToProto));
        return message;
    }

    private static V1.TaskMerge ToProto(Swim.Core.Contract.TaskMerge task)
    {
        var message = new V1.TaskMerge
        {
            Task = task.Task,
            Generation = task.Generation,
            Why = (V1.WinReason)task.Why,
            SameResult = task.IsSameResult,
        };
        message.Runs.AddRange(task.Runs.Select(static run => new V1.TaskRun
        {
            Attempt = run.Attempt,
            Executor = NodeOf(run.Executor),
            CommittedBy = NodeOf(run.CommittedBy),
            CommittedUnixMs = run.Timestamp.PhysicalMs,
            Succeeded = run.IsSuccess,
            ResultHash = run.IsSuccess ? ProtoMapping.Hex(run.ResultHash) : "",
            ErrorCode = run.ErrorCode,
            StolenFrom = run.StolenFrom == NodeId.None ? "" : run.StolenFrom.ToString(),
        }));
        return message;
    }

    private static V1.FedConsumer ToProto(Swim.Core.Contract.FedConsumer consumer)
    {
        var message = new V1.FedConsumer
        {
            Task = consumer.Task,
            Generation = consumer.Generation,
            Attempt = consumer.Attempt,
            Executor = NodeOf(consumer.Executor),
            Answer = (V1.FlipAnswer)consumer.Answer,
        };
        message.Inputs.AddRange(consumer.Inputs);
        return message;
    }

    private static V1.ForkReport ToProto(Core.Contract.ForkReport fork) => new()
    {
        Kept = { fork.Kept.Select(ToProto) },
        Lost = { fork.Lost.Select(ToProto) },
        ForkedChildren = { fork.Children.Select(static child => child.ToString()) },
        More = fork.IsTruncated,
    };

    private static V1.BranchStep ToProto(Core.Contract.BranchStep step) =>
        new() { Step = step.Step, Name = step.Name, Source = step.Source, ChildId = $"{step.Child}" };

    private static string NodeOf(NodeId node) => node == NodeId.None ? "" : node.ToString();
}
