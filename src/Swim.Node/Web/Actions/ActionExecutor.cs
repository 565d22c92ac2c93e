using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Actions;

/// <summary>Performs the action that a dashboard dialog has posted, such as a retry or a cancellation, on each of its targets.</summary>
internal static class ActionExecutor
{
    private const int RateLimitRetriesMax = 10;

    private static readonly ParallelOptions Parallelism = new() { MaxDegreeOfParallelism = 16 };

    /// <summary>
    /// Returns the address to redirect to if everything succeeded. Otherwise, returns a page that shows the failures and warnings.
    /// </summary>
    public static async Task<(PageAddress? Next, Page? Page)> RunAsync(Visit visit, PostedForm form)
    {
        var targets = form.Targets;
        if (PageAction.Find(form["action"]) is not { } action || targets.Count is 0 or > DialogBuilder.TargetsMax)
        {
            throw new HttpRefusal(
                StatusCodes.Status400BadRequest, "INVALID_ARGUMENT",
                $"The form needs an action and 1 to {DialogBuilder.TargetsMax} targets.");
        }

        var outcomes = new Outcome[targets.Count];
        var positions = Enumerable.Range(0, targets.Count);
        var groups = action == PageAction.Retry ? BulkOrder.RetryGroups(positions, index => targets[index].Id) : positions.Chunk(1);
        await Parallel.ForEachAsync(groups, Parallelism, async (group, _) =>
        {
            foreach (var index in group) outcomes[index] = await ApplyAsync(action, visit, targets[index], form).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (outcomes.All(static outcome => outcome is { Problem: null, Warnings: [] }))
        {
            visit.Done = new DoneNotice(action, targets.Count);
            return (RedirectAddress(visit.Address.WithoutDialog, action), null);
        }

        var dialog = action.TakesRate && outcomes is [{ Problem: { Status: StatusCodes.Status400BadRequest } invalid }]
            ? ReopenWithError(visit, action, form, invalid)
            : BuildResultDialog(action, targets, outcomes);
        if (action.IsForPool) await visit.LoadPausedPoolsAsync().ConfigureAwait(false);
        return (null, new Page(await Screen.LoadAsync(visit).ConfigureAwait(false), visit) { Dialog = dialog });
    }

    private static Dialog ReopenWithError(Visit visit, PageAction action, PostedForm form, Problem problem) =>
        DialogBuilder.ForPool(visit, action, form.Targets[0].Id) with
        {
            Notes = [problem.Error.Message],
            TypedRate = form["rate"],
            Status = problem.Status,
        };

    private static Dialog BuildResultDialog(PageAction action, IReadOnlyList<ActionTarget> targets, Outcome[] outcomes)
    {
        var problems = outcomes.Select(static outcome => outcome.Problem);
        var failed = targets.Zip(problems).Where(static pair => pair.Second is not null).OrderBy(pair => IsSkipped(pair.Second!)).ToList();
        return new Dialog(action, [.. failed.Select(static pair => new DialogLine(pair.First, "", null, pair.Second!.Error.Message))])
        {
            SucceededCount = targets.Count - failed.Count,
            SkippedCount = failed.Count(pair => IsSkipped(pair.Second!)),
            Notes = [.. outcomes.SelectMany(static outcome => outcome.Warnings).Distinct()],
            Status = failed.Count == targets.Count ? failed[0].Second!.Status : null,
        };

        // Error: NOT_WAITING (workflow state). You chose **Run now** in the dashboard or `swim bulk run-now`, but the workflow isn't
        // waiting for a delay or retry. A bulk action counts it as skipped.
        // Remedy: Refresh the page or the list.
        bool IsSkipped(Problem problem) =>
            problem.Error.Code == SwimErrorCodes.Outdated || (problem.Error.Code == "NOT_WAITING" && targets.Count > 1);
    }

    private static PageAddress RedirectAddress(PageAddress address, PageAction action) =>
        action == PageAction.Delete && address["run"].Length > 0 ? address.Home : address;

    // A run may have continued as a new run since the dialog listed it. The node redirects cancellations, pauses and signals itself, and
    // rejects these actions. A bulk action then applies to the newest run.
    private static async Task<Outcome> ApplyAsync(PageAction action, Visit visit, ActionTarget target, PostedForm form)
    {
        var outcome = await TryAsync(action, visit, target, form).ConfigureAwait(false);
        var mayHaveContinued = outcome.Problem?.Error.Code is "NOTHING_TO_RETRY" or "NOT_WAITING" or "WORKFLOW_CONTINUED";
        if (!mayHaveContinued || action == PageAction.Delete || visit.Address["run"].Length > 0) return outcome;
        var api = visit.Visitor.Workflows;
        var lookup = NewestRun.FindAsync(request => api.GetWorkflowAsync(request).ResponseAsync, target.Id, visit.Namespace);
        if ((await ApiResult.CaptureAsync(lookup).ConfigureAwait(false)).Value?.WorkflowId is not { } id || id == target.Id) return outcome;
        return await visit.SummaryAsync(id).ConfigureAwait(false) is { } newest && action.AppliesTo(newest)
            ? await TryAsync(action, visit, target with { Id = id }, form).ConfigureAwait(false)
            : outcome;
    }

    private static async Task<Outcome> TryAsync(PageAction action, Visit visit, ActionTarget target, PostedForm form, int retries = 0)
    {
        try
        {
            var call = action.CallAsync(visit, target, form);
            await call.ConfigureAwait(false);
            return new Outcome(null, call switch
            {
                Task<V1.PoolChangeResponse> change => (await change.ConfigureAwait(false)).Warnings,
                Task<V1.CloseBreakerResponse> close => (await close.ConfigureAwait(false)).Warnings,
                _ => [],
            });
        }
        catch (RpcException failure) when (retries < RateLimitRetriesMax && ApiErrors.CodeOf(failure) == "RATE_LIMITED")
        {
            // Through 'swim ui', each target counts toward the token's rate limit, which is replenished every second.
            await Task.Delay(TimeSpan.FromSeconds(1), visit.Visitor.Stopping).ConfigureAwait(false);
            return await TryAsync(action, visit, target, form, retries + 1).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            return new Outcome(Problem.Of(failure), []);
        }
    }

    private sealed record Outcome(Problem? Problem, IReadOnlyList<string> Warnings);
}
