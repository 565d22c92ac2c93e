using Microsoft.AspNetCore.Http;
using Swim.Node.Drawing;
using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Actions;

/// <summary>
/// Builds the confirmation dialog for the action in a dashboard URL, by finding out which targets the action would affect.
/// </summary>
internal static class DialogBuilder
{
    /// <summary>The maximum number of targets in one dialog. Their IDs fit in the request size of 1 MB that many proxies allow.</summary>
    public const int TargetsMax = 20_000;

    /// <summary>
    /// The value of the URL's <c>on</c> parameter for an action on selected runs. It keeps an empty selection from meaning all runs.
    /// </summary>
    public const string OnSelection = "selection";

    private const int SelectedMax = 100;
    private const int PageSize = 1_000;
    private const int PagesMax = 40;
    private const int NamedMax = 20;
    private const string ChildRunNote =
        "This is a child run. Tasks that wait for this event in its parent or in other children also receive it.";
    private const string MoreMatchesNote = "More runs match than one action can take. Repeat the action for the rest, or use 'swim bulk'.";
    private const string MethodEventEffect = "The method receives your response as the event's payload and decides how to continue.";
    private const string ChainNote = "This run has continued as a new run, so the action applies to the newest run of its chain.";
    private const string RetryNote = "Successful tasks don't run again, even if an on_failure or finally task reversed their work.";

    /// <summary>Returns null if the URL doesn't request an action, or the action doesn't belong to this screen.</summary>
    public static async Task<Dialog?> BuildAsync(Visit visit, Screen screen)
    {
        if (PageAction.Find(visit.Address["do"]) is not { } action) return null;
        if (!visit.Visitor.CanUse(action))
            return new(action, []) { Notes = ["You don't have permission to do this."], Status = StatusCodes.Status403Forbidden };
        var on = visit.Address["on"];
        if (action == PageAction.RemoveMember) return ForMember(visit, on);
        if (action.IsForPool || action == PageAction.CloseBreaker) return ForPool(visit, action, on);
        var building = (screen, action.IsForSchedule) switch
        {
            (SchedulesScreen, true) => ForScheduleAsync(visit, action, on),
            (RunScreen run, false) => ForRunAsync(visit, action, run, on),
            (RunsScreen, false) when on == OnSelection || visit.Address["selected"].Length > 0 => ForSelectionAsync(visit, action),
            (RunsScreen, false) => ForFilterAsync(visit, action),
            _ => null,
        };
        if (building is null) return null;
        var result = await ApiResult.CaptureAsync(building).ConfigureAwait(false);
        return result.Value ?? new Dialog(action, []) { Notes = [result.ErrorMessage] };
    }

    public static Dialog ForPool(Visit visit, PageAction action, string name) =>
        new(action, [new DialogLine(new ActionTarget(name), name, null, $"in namespace {visit.Namespace}")]);

    private static Dialog ForMember(Visit visit, string id) => new(PageAction.RemoveMember, [
        .. visit.Members.Where(member => member.NodeId == id && member.State == MemberState.Dead)
            .Select(static member => new DialogLine(new ActionTarget(member.NodeId), member.Name, Look.Of(member), member.Host)),
    ]);

    private static async Task<Dialog> ForScheduleAsync(Visit visit, PageAction action, string name)
    {
        var schedule = await visit.Visitor.Schedules.GetScheduleAsync(new() { Namespace = visit.Namespace, Name = name })
            .ConfigureAwait(false);
        return new Dialog(action,
            [new(new ActionTarget(schedule.Name), schedule.Name, Look.Of(schedule), $"{schedule.WorkflowName}, {schedule.Description}")]);
    }

    private static async Task<Dialog> ForRunAsync(Visit visit, PageAction action, RunScreen screen, string on)
    {
        var (run, target) = (screen.Summary, new ActionTarget(screen.Run.WorkflowId, action.IsForTask ? on : ""));
        if (action.IsForEvent)
        {
            var dialog = await ForEventAsync(visit, action, run, on).ConfigureAwait(false);
            return screen.Method is null ? dialog : dialog with { Effect = MethodEventEffect, Notes = [] };
        }

        if (screen.Chain?.TargetOf(action) is { } newest)
        {
            return new Dialog(action, action.AppliesTo(newest) ? [LineOf(newest, new ActionTarget(newest.WorkflowId), "")] : [])
            {
                Notes = [ChainNote],
                HasCompensations = newest.Details?.HasUndos == true,
            };
        }

        if (action == PageAction.Discard)
        {
            var signal = screen.Method?.Value?.UnreceivedEvents.FirstOrDefault(candidate => SignalReference.Format(candidate) == on);
            return new Dialog(action, signal is null ? [] : [LineOf(run, target with { Part = on }, StepText.NameOf(signal))]);
        }

        if (action != PageAction.Retry)
        {
            var isApplicable = action.IsForTask || action.AppliesTo(run) || (action == PageAction.ForceCancel && screen.Method is not null);
            return new Dialog(action, isApplicable ? [LineOf(run, target, DescribeAffected(screen.Run, action, on))] : [])
            {
                HasCompensations = run.Details?.HasUndos == true,
            };
        }

        var dryRun =
            await visit.Visitor.Workflows.RetryWorkflowAsync(PageAction.CreateRetryRequest(visit, target, null)).ConfigureAwait(false);
        return new Dialog(
            action, [LineOf(run, target, $"runs again: {DisplayText.SummarizeNames(dryRun.Tasks, dryRun.TaskCount, NamedMax)}")])
        {
            Effect = on.Length > 0 ? "The task runs again, even if it has succeeded, and keeps its idempotency key." : action.Effect,
            Notes = dryRun.Warnings,
        };
    }

    private static async Task<Dialog> ForEventAsync(Visit visit, PageAction action, WorkflowSummary run, string on)
    {
        var request = new GetInputRequest { Namespace = visit.Namespace, WorkflowId = run.WorkflowId };
        var input = await ApiResult.CaptureAsync(visit.Visitor.Workflows.GetInputAsync(request)).ConfigureAwait(false);
        return new Dialog(action, [.. LinesForEvents(run, on)])
        {
            Notes = run.ParentId.Length > 0 ? [ChildRunNote] : [],
            InputJson = input.Value?.InputJson ?? "",
        };
    }

    private static string DescribeAffected(Workflow run, PageAction action, string on)
    {
        if (action == PageAction.Waive)
            return $"the effect of {run.Rollback?.Effects.FirstOrDefault(effect => effect.Key == on)?.Task ?? on}";
        var open = run.Tasks.Where(static task => task.State < TaskState.Succeeded).Select(static task => task.Id).ToList();
        var isStopped = action == PageAction.Cancel || action == PageAction.RollBack;
        if (run.Method is not null) return isStopped ? run.Tasks[^1].Progress?.Message ?? "" : "";
        return isStopped && open.Count > 0 ? $"unfinished: {DisplayText.SummarizeNames(open, open.Count, NamedMax)}" : "";
    }

    // The runs are looked up by ID, because they may have left the list since they were selected.
    private static async Task<Dialog> ForSelectionAsync(Visit visit, PageAction action)
    {
        var ids = visit.Address["selected"].Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (ids.Count is 0 or > SelectedMax) return new Dialog(action, []) { Notes = [$"Select 1 to {SelectedMax} runs first."] };
        var summaries = await System.Threading.Tasks.Task.WhenAll(ids.Select(visit.SummaryAsync)).ConfigureAwait(false);
        var found = summaries.OfType<WorkflowSummary>().Where(run => ids.Contains(run.WorkflowId))
            .DistinctBy(static run => run.WorkflowId).ToList();
        var applicable = found.FindAll(run => action.AppliesTo(run));
        string?[] notes =
        [
            DescribeExcluded(found.Count - applicable.Count),
            found.Count < ids.Count ? $"Excluded because they were not found: {DisplayText.Count(ids.Count - found.Count, "run")}." : null,
            action == PageAction.Retry && applicable.Count > 0 ? RetryNote : null,
        ];
        return new Dialog(action, [.. applicable.SelectMany(run => LinesOf(run, action))])
        {
            Notes = [.. notes.OfType<string>()],
            HasCompensations = applicable.Exists(static run => run.Details?.HasUndos == true),
        };
    }

    private static string? DescribeExcluded(int count) =>
        count > 0 ? $"Excluded because this action doesn't apply: {DisplayText.Count(count, "run")}." : null;

    private static IEnumerable<DialogLine> LinesOf(WorkflowSummary run, PageAction action) =>
        action.IsForEvent ? LinesForEvents(run, "") : [LineOf(run, new(run.WorkflowId), "")];

    private static async Task<Dialog> ForFilterAsync(Visit visit, PageAction action)
    {
        var search = await RunSearch.CreateAsync(visit).ConfigureAwait(false);
        var (lines, token, pages) = (new List<DialogLine>(), "", 0);
        var (excluded, hasUndos, isIncomplete) = (0, false, false);
        do
        {
            var page = await search.PageAsync(PageSize, token).ConfigureAwait(false);
            var applicable = page.Workflows.Where(action.AppliesTo).ToList();
            lines.AddRange(applicable.SelectMany(run => LinesOf(run, action)));
            excluded += page.Workflows.Count - applicable.Count;
            hasUndos |= applicable.Exists(static run => run.Details?.HasUndos == true);
            isIncomplete |= page.Incomplete;
            token = page.NextPageToken;
        }
        while (token.Length > 0 && lines.Count < TargetsMax && ++pages < PagesMax);
        string?[] notes =
        [
            DescribeExcluded(excluded),
            token.Length > 0 || lines.Count > TargetsMax ? MoreMatchesNote : null,
            action == PageAction.Retry && lines.Count > 0 ? RetryNote : null,
            isIncomplete ? "Some nodes did not respond, so runs may be missing. Only those counted are affected." : null,
        ];
        return new Dialog(action, [.. lines.Take(TargetsMax)]) { Notes = [.. notes.OfType<string>()], HasCompensations = hasUndos };
    }

    // Returns a line for the named event or, if the name is empty, for every pending approval. A child workflow method has its own events,
    // so the child is the target for those.
    private static IEnumerable<DialogLine> LinesForEvents(WorkflowSummary run, string name) =>
        from wait in run.Details?.Waits ?? []
        let target = new ActionTarget(wait.WorkflowId.Length > 0 ? wait.WorkflowId : run.WorkflowId, wait.Event)
        where name.Length > 0 ? target == new ActionTarget(run.WorkflowId, name) : wait.Approval
        group wait.Task by target into tasks
        select LineOf(run, tasks.Key, $"'{tasks.Key.Part}' for {string.Join(", ", tasks)}{DescribeOtherWaits(run.Details!)}");

    private static string DescribeOtherWaits(WorkflowDetails details) => details.WaitCount - details.Waits.Count is > 0 and var more
        ? $". Other waiting tasks: {DisplayText.Number(more)}. Any that wait for this event also receive it."
        : "";

    private static DialogLine LineOf(WorkflowSummary run, ActionTarget target, string detail) => new(target, run.Name, Look.Of(run), detail)
    {
        Arguments = run.Details?.InputSummary ?? "",
        Key = RowKeys.Of(run),
    };
}
