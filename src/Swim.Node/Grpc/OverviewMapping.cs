using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.V1;
using static Swim.Core.Contract.OverviewPart;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the response of <c>GetOverview</c> by adding up the partial counts from each owner. It also converts the filters and details for
/// concerns, which are the reasons why a workflow needs attention.
/// </summary>
internal static class OverviewMapping
{
    private static readonly RunConcern[] AllConcerns = [.. Enum.GetValues<RunConcern>().Skip(1)];

    /// <summary>Returns null if the request has none of these filters.</summary>
    public static RunFocus? FocusOf(ListWorkflowsRequest request)
    {
        if (request is { Concern: RunConcern.Unspecified, NamePart: "", FailedTool: "", FailedCode: "" }) return null;
        if (!Enum.IsDefined(request.Concern)) throw ApiErrors.Invalid($"concern: {(int)request.Concern} is no value of RunConcern.");
        // Workflow names, tools and error codes are limited in characters, not bytes, and each must be searchable.
        if (request.NamePart.Length > WorkflowLimits.NameLengthMax) RequestText.Check("name_part", request.NamePart);
        if (!WorkerTool.Is(request.FailedTool)) RequestText.Check("failed_tool", request.FailedTool);
        if (request.FailedCode.Length > ToolOutcome.CodeLengthMax) RequestText.Check("failed_code", request.FailedCode);
        return new RunFocus(BitOf(request.Concern), request.NamePart, request.FailedTool, request.FailedCode);
    }

    public static WorkflowDetails? DetailsOf(Core.Contract.WorkflowSummary summary) => summary.Details is not { } details ? null : new()
    {
        Concerns = { AllConcerns.Where(concern => details.Concerns.HasFlag(BitOf(concern))) },
        Failure = ToProto(details.Failure),
        Waits = { details.Waits.Select(ToProto) },
        WaitCount = details.WaitCount,
        HasUndos = details.HasUndos,
        InputSummary = summary.Brief?.Input ?? "",
        Steps = summary.Tasks - details.Added.Tasks,
        StepsDone = summary.TasksDone - details.Added.Ended,
        Retry = ToProto(details.Retry?.Failure),
        RetryAttempt = details.Retry?.Attempt ?? 0,
        Block = ToProto(details.Block),
    };

    public static OverviewCommand CommandOf(GetOverviewRequest request, string @namespace)
    {
        RequestText.Check("count_label", request.CountLabel);
        RequestText.Check("flag_label", request.FlagLabel);
        if (request is { CountLabel: "", FlagLabel: not "" }) throw ApiErrors.Invalid("flag_label needs count_label.");
        var labels = request.CountLabel.Length == 0 ? null : new LabelQuery(request.CountLabel, request.FlagLabel);
        return new(@namespace, BucketSet.All()) { Labels = labels };
    }

    public static GetOverviewResponse ToProto(Overview overview, long nowMs, Func<string, bool> mayRead)
    {
        var isIncomplete = overview.HasMore || !overview.Missing.IsEmpty;
        if (overview.Parts.Count > 0 && overview.Parts.All(static part => part.LabelCounts is not null))
        {
            var groups = overview.Parts.SelectMany(static part => part.LabelCounts!).Select(ToProto);
            return new GetOverviewResponse { Incomplete = isIncomplete, LabelCounts = new() { Groups = { groups } } };
        }

        var (parts, firstSlot) = (overview.Parts, (nowMs / SlotMs) - SlotCount + 1);
        var namespaces = parts.SelectMany(static part => part.Namespaces).Distinct().Where(mayRead).Order(StringComparer.Ordinal);
        return new GetOverviewResponse
        {
            Concerns = { AllConcerns.Select((concern, bit) => new V1.ConcernCount { Concern = concern, Workflows = CountOf(parts, bit) }) },
            Failures = { FailuresOf(parts).OrderByDescending(static item => (item.Workflows, item.LatestUnixMs)).Take(ListedMax) },
            Slots = { Enumerable.Range(0, SlotCount).Select(index => SlotOf(parts, firstSlot + index)) },
            Tools = { ToolsOf(parts).OrderByDescending(static item => (item.Unserved, item.Waiting)).Take(ListedMax) },
            Namespaces = { namespaces.Take(ListedMax) },
            Incomplete = isIncomplete,
            Activities = { parts.All(static part => part.Activities.Count > 0) ? ActivitiesOf(parts) : [] },
        };
    }

    /// <summary>Converts the API's concern number n to the core's flag, which is bit n - 1. Zero becomes no flag.</summary>
    private static Concerns BitOf(RunConcern concern) => (Concerns)((1 << (int)concern) >> 1);

    private static V1.LabelCount ToProto(Core.Contract.LabelCount count)
    {
        var (group, isRunning) = (count.Group, count.Group.Activity == RunActivity.Running);
        return new()
        {
            Workflows = count.Count,
            State = (V1.WorkflowState)group.State,
            Activity = ProtoMapping.ToProto(group.Activity),
            Value = group.Value,
            Paused = group.IsPaused,
            AtStartWithFlag = group.IsAtStartWithFlag,
            FinishedHourUnixMs = isRunning ? 0 : group.TimeMs,
            WorkflowId = isRunning ? group.Running.ToString() : "",
            CreatedUnixMs = isRunning ? group.TimeMs : 0,
        };
    }

    private static EventWait ToProto(AwaitedEvent wait) =>
        new() { Task = wait.Task, Event = wait.Name, Approval = wait.NeedsApproval, WorkflowId = $"{wait.Receiver}" };

    private static FirstFailure? ToProto(RunFailure? failure) =>
        failure is null ? null : new() { Task = failure.Task, Tool = failure.Tool, Code = failure.Code, Message = failure.Message };

    private static long CountOf(IReadOnlyList<OverviewPart> parts, int bit) =>
        parts.Sum(part => (long)part.Concerned.ElementAtOrDefault(bit));

    private static IEnumerable<ActivityCount> ActivitiesOf(IReadOnlyList<OverviewPart> parts) =>
        from activity in Enum.GetValues<WorkflowActivity>().Skip(1)
        let count = parts.Sum(part => (long)part.Activities.ElementAtOrDefault((int)activity))
        select new ActivityCount { Activity = activity, Workflows = count };

    private static IEnumerable<FailureGroup> FailuresOf(IReadOnlyList<OverviewPart> parts) =>
        from tally in parts.SelectMany(static part => part.Failures)
        group tally by (tally.Latest.Tool, tally.Latest.Code) into tallies
        let latest = tallies.MaxBy(static item => item.LatestUnixMs)!
        let count = tallies.Sum(static item => (long)item.Count)
        select new FailureGroup { Workflows = count, Latest = ToProto(latest.Latest), LatestUnixMs = latest.LatestUnixMs };

    private static IEnumerable<ToolBacklog> ToolsOf(IReadOnlyList<OverviewPart> parts) =>
        from tally in parts.SelectMany(static part => part.Tools)
        group tally by tally.Tool into tallies
        let waiting = tallies.Sum(static item => (long)item.Waiting)
        select new ToolBacklog { Tool = tallies.Key, Waiting = waiting, Unserved = tallies.Sum(static item => (long)item.Unserved) };

    // Adds up the counts for one time slot of the chart. An owner may have counted its part a few slots ago. The workflows that were open
    // then are assumed to be still open.
    private static OverviewSlot SlotOf(IReadOnlyList<OverviewPart> parts, long number)
    {
        var slot = new OverviewSlot { StartUnixMs = number * SlotMs };
        foreach (var part in parts.Where(static part => part.Slots.Count > 0))
        {
            var index = number - part.LastSlot + part.Slots.Count - 1;
            var nearest = part.Slots[(int)Math.Clamp(index, 0, part.Slots.Count - 1)];
            slot.Open += nearest.Open;
            slot.Scheduled += nearest.Scheduled;
            if (index < 0 || index >= part.Slots.Count) continue;
            slot.Succeeded += nearest.Succeeded;
            slot.Failed += nearest.Failed;
        }

        return slot;
    }
}
