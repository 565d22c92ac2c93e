using Microsoft.AspNetCore.Http;
using Swim.Node.Drawing;
using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Actions;

/// <summary>
/// Builds the confirmation dialog for the action in a dashboard URL, by finding out which targets the action would affect.
/// </summary>
internal static class Questions
{
    /// <summary>The maximum number of targets in one dialog. Their IDs fit in the request size of 1 MB that many proxies allow.</summary>
    public const int TargetsMax = 20_000;

    private const int PageSize = 1_000;
    private const int PagesMax = 40;
    private const int NamedMax = 20;
    private const string OfChild =
        "This is a child run. Tasks that wait for this event in its parent or in other children also receive it.";
    private const string OfMore = "More runs match than one action can take. Repeat the action for the rest, or use 'swim bulk'.";
    private const string OfMethod = "The method receives your response as the event's payload and decides how to continue.";
    private const string OfChain = "This run has continued as a new run, so the action applies to the newest run of its chain.";
    private const string OfRetry = "Successful tasks don't run again, even if an on_failure or finally task reversed their work.";

    /// <summary>Returns null if the URL doesn't request an action, or the action doesn't belong to this screen.</summary>
    public static async Task<Dialog?> AskAsync(Visit visit, Screen screen)
    {
        if (PageAction.Find(visit.Address["do"]) is not { } action) return null;
        if (!visit.Visitor.May(action.Method))
            return new(action, []) { Notes = ["You don't have permission to do this."], Status = StatusCodes.Status403Forbidden };
        var on = visit.Address["on"];
        if (action == PageAction.RemoveMember) return ForMember(visit, on);
        if (action.IsForPool) return ForPool(visit, action, on);
        var asking = (screen, action.IsForSchedule) switch
        {
            (SchedulesScreen, true) => ForScheduleAsync(visit, action, on),
            (RunScreen run, false) => ForRunAsync(visit, action, run, on),
            (RunsScreen, false) => ForFilterAsync(visit, action),
            _ => null,
        };
        if (asking is null) return null;
        var answer = await Answer.OfAsync(asking).ConfigureAwait(false);
        return answer.Value ?? new Dialog(action, []) { Notes = [answer.Why] };
    }

    public static Dialog ForPool(Visit visit, PageAction action, string name) =>
        new(action, [new DialogLine(new Target(name), name, null, $"in namespace {visit.Namespace}")]);

    private static Dialog ForMember(Visit visit, string id) => new(PageAction.RemoveMember, [
        .. visit.Members.Where(member => member.NodeId == id && member.State == MemberState.Dead)
            .Select(static member => new DialogLine(new Target(member.NodeId), member.Name, Look.Of(member), member.Host)),
    ]);

    private static async Task<Dialog> ForScheduleAsync(Visit visit, PageAction action, string name)
    {
        var found = await visit.Visitor.Schedules.GetScheduleAsync(new() { Namespace = visit.Namespace, Name = name })
            .ConfigureAwait(false);
        return new Dialog(action, [new(new Target(found.Name), found.Name, Look.Of(found), $"{found.WorkflowName}, {found.Description}")]);
    }

    private static async Task<Dialog> ForRunAsync(Visit visit, PageAction action, RunScreen screen, string on)
    {
        var (run, target) = (screen.Summary, new Target(screen.Run.WorkflowId, action.IsForTask ? on : ""));
        if (action.IsForEvent)
        {
            var dialog = await ForEventAsync(visit, action, run, on).ConfigureAwait(false);
            return screen.Method is null ? dialog : dialog with { Effect = OfMethod, Notes = [] };
        }

        if (screen.Chain?.TargetOf(action) is { } newest)
        {
            return new Dialog(action, action.AppliesTo(newest) ? [LineOf(newest, new Target(newest.WorkflowId), "")] : [])
            {
                Notes = [OfChain],
                HasUndos = newest.Details?.HasUndos == true,
            };
        }

        if (action == PageAction.Discard)
        {
            var signal = screen.Method?.Value?.UnreceivedEvents.FirstOrDefault(one => SignalReference.Format(one) == on);
            return new Dialog(action, signal is null ? [] : [LineOf(run, target with { Part = on }, StepWords.NameOf(signal))]);
        }

        if (action != PageAction.Retry)
        {
            var fits = action.IsForTask || action.AppliesTo(run) || (action == PageAction.ForceCancel && screen.Method is not null);
            return new Dialog(action, fits ? [LineOf(run, target, TouchedIn(screen.Run, action, on))] : [])
            {
                HasUndos = run.Details?.HasUndos == true,
            };
        }

        var tried = await visit.Visitor.Workflows.RetryWorkflowAsync(PageAction.RetryOf(visit, target, null)).ConfigureAwait(false);
        return new Dialog(action, [LineOf(run, target, $"runs again: {Texts.Some(tried.Tasks, tried.TaskCount, NamedMax)}")])
        {
            Effect = on.Length > 0 ? "The task runs again, even if it has succeeded, and keeps its idempotency key." : action.Effect,
            Notes = tried.Warnings,
        };
    }

    private static async Task<Dialog> ForEventAsync(Visit visit, PageAction action, WorkflowSummary run, string on)
    {
        var request = new GetInputRequest { Namespace = visit.Namespace, WorkflowId = run.WorkflowId };
        var input = await Answer.OfAsync(visit.Visitor.Workflows.GetInputAsync(request)).ConfigureAwait(false);
        return new Dialog(action, [.. EventsOf(run, on)])
        {
            Notes = run.ParentId.Length > 0 ? [OfChild] : [],
            InputJson = input.Value?.InputJson ?? "",
        };
    }

    private static string TouchedIn(Workflow run, PageAction action, string on)
    {
        if (action == PageAction.Waive)
            return $"the effect of {run.Rollback?.Effects.FirstOrDefault(effect => effect.Key == on)?.Task ?? on}";
        var open = run.Tasks.Where(static task => task.State < TaskState.Succeeded).Select(static task => task.Id).ToList();
        var isStopped = action == PageAction.Cancel || action == PageAction.RollBack;
        if (run.Method is not null) return isStopped ? run.Tasks[^1].Progress?.Message ?? "" : "";
        return isStopped && open.Count > 0 ? $"unfinished: {Texts.Some(open, open.Count, NamedMax)}" : "";
    }

    private static async Task<Dialog> ForFilterAsync(Visit visit, PageAction action)
    {
        var search = await RunSearch.OfAsync(visit).ConfigureAwait(false);
        var (lines, token, pages) = (new List<DialogLine>(), "", 0);
        var (passedOver, hasUndos, isIncomplete) = (0, false, false);
        do
        {
            var page = await search.PageAsync(PageSize, token).ConfigureAwait(false);
            var fitting = page.Workflows.Where(action.AppliesTo).ToList();
            lines.AddRange(fitting.SelectMany(run => action.IsForEvent ? EventsOf(run, "") : [LineOf(run, new(run.WorkflowId), "")]));
            passedOver += page.Workflows.Count - fitting.Count;
            hasUndos |= fitting.Exists(static run => run.Details?.HasUndos == true);
            isIncomplete |= page.Incomplete;
            token = page.NextPageToken;
        }
        while (token.Length > 0 && lines.Count < TargetsMax && ++pages < PagesMax);
        string?[] notes =
        [
            passedOver > 0 ? $"Excluded because this action doesn't apply: {Texts.Count(passedOver, "run")}." : null,
            token.Length > 0 || lines.Count > TargetsMax ? OfMore : null,
            action == PageAction.Retry && lines.Count > 0 ? OfRetry : null,
            isIncomplete ? "Some nodes did not respond, so runs may be missing. Only those counted are affected." : null,
        ];
        return new Dialog(action, [.. lines.Take(TargetsMax)]) { Notes = [.. notes.OfType<string>()], HasUndos = hasUndos };
    }

    // Returns a line for the named event or, if the name is empty, for every pending approval. A child workflow method has its own events,
    // so the child is the target for those.
    private static IEnumerable<DialogLine> EventsOf(WorkflowSummary run, string name) =>
        from wait in run.Details?.Waits ?? []
        let target = new Target(wait.WorkflowId.Length > 0 ? wait.WorkflowId : run.WorkflowId, wait.Event)
        where name.Length > 0 ? target == new Target(run.WorkflowId, name) : Approvals.Has(wait)
        group wait.Task by target into tasks
        select LineOf(run, tasks.Key, $"'{tasks.Key.Part}' for {string.Join(", ", tasks)}{UnnamedIn(run.Details!)}");

    private static string UnnamedIn(WorkflowDetails details) => details.WaitCount - details.Waits.Count is > 0 and var more
        ? $". Other waiting tasks: {Texts.Number(more)}. Any that wait for this event also receive it."
        : "";

    private static DialogLine LineOf(WorkflowSummary run, Target target, string detail) => new(target, run.Name, Look.Of(run), detail)
    {
        Arguments = run.Details?.InputSummary ?? "",
        Key = RowKeys.Of(run),
    };
}
