using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Actions;

/// <summary>Performs the action that a dashboard dialog has posted, such as a retry or a cancellation, on each of its targets.</summary>
internal static class Deeds
{
    private const int RateLimitWaitsMax = 10;

    private static readonly ParallelOptions AtOnce = new() { MaxDegreeOfParallelism = 16 };

    /// <summary>
    /// Returns the address to redirect to if everything succeeded. Otherwise, returns a page that shows the failures and warnings.
    /// </summary>
    public static async Task<(PageAddress? Next, Page? Page)> RunAsync(Visit visit, PostedForm form)
    {
        var targets = form.Targets;
        if (PageAction.Find(form["action"]) is not { } action || targets.Count is 0 or > Questions.TargetsMax)
        {
            throw new HttpRefusal(
                StatusCodes.Status400BadRequest, "INVALID_ARGUMENT", $"The form needs an action and 1 to {Questions.TargetsMax} targets.");
        }

        var outcomes = new Outcome[targets.Count];
        var positions = Enumerable.Range(0, targets.Count);
        var groups = action == PageAction.Retry ? BulkOrder.RetryGroups(positions, at => targets[at].Id) : positions.Chunk(1);
        await Parallel.ForEachAsync(groups, AtOnce, async (group, _) =>
        {
            foreach (var at in group) outcomes[at] = await TryAsync(action, visit, targets[at], form).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (outcomes.All(static outcome => outcome is { Problem: null, Warnings: [] }))
            return (After(visit.Address.Plain, action, targets.Count), null);
        var dialog = action.TakesRate && outcomes is [{ Problem: { Status: StatusCodes.Status400BadRequest } invalid }]
            ? AskAgain(visit, action, form, invalid)
            : Report(action, targets, outcomes);
        if (action.IsForPool) await visit.LoadPausedPoolsAsync().ConfigureAwait(false);
        return (null, new Page(await Screen.LoadAsync(visit).ConfigureAwait(false), visit) { Dialog = dialog });
    }

    private static Dialog AskAgain(Visit visit, PageAction action, PostedForm form, Problem problem) =>
        Questions.ForPool(visit, action, form.Targets[0].Id) with
        {
            Notes = [problem.Error.Message],
            TypedRate = form["rate"],
            Status = problem.Status,
        };

    private static Dialog Report(PageAction action, IReadOnlyList<Target> targets, Outcome[] outcomes)
    {
        var problems = outcomes.Select(static outcome => outcome.Problem);
        var failed = targets.Zip(problems).Where(static one => one.Second is not null).OrderBy(one => IsSkipped(one.Second!)).ToList();
        return new Dialog(action, [.. failed.Select(static one => new DialogLine(one.First, "", null, one.Second!.Error.Message))])
        {
            Done = targets.Count - failed.Count,
            Skipped = failed.Count(one => IsSkipped(one.Second!)),
            Notes = [.. outcomes.SelectMany(static outcome => outcome.Warnings).Distinct()],
            Status = failed.Count == targets.Count ? failed[0].Second!.Status : null,
        };

        bool IsSkipped(Problem problem) =>
            problem.Error.Code == SwimErrorCodes.Outdated || (problem.Error.Code == "NOT_WAITING" && targets.Count > 1);
    }

    private static PageAddress After(PageAddress address, PageAction action, int count) =>
        (action == PageAction.Delete && address["run"].Length > 0 ? address.Home : address)
        .With("done", action.Name).With("count", count.ToString(CultureInfo.InvariantCulture));

    private static async Task<Outcome> TryAsync(PageAction action, Visit visit, Target target, PostedForm form, int waits = 0)
    {
        try
        {
            var call = action.CallAsync(visit, target, form);
            await call.ConfigureAwait(false);
            return new Outcome(null, call is Task<V1.PoolChangeResponse> change ? (await change.ConfigureAwait(false)).Warnings : []);
        }
        catch (RpcException failure) when (waits < RateLimitWaitsMax && ApiErrors.CodeOf(failure) == "RATE_LIMITED")
        {
            // Through 'swim ui', each target counts toward the token's rate limit, which is replenished every second.
            await Task.Delay(TimeSpan.FromSeconds(1), visit.Visitor.Ending).ConfigureAwait(false);
            return await TryAsync(action, visit, target, form, waits + 1).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            return new Outcome(Problem.Of(failure), []);
        }
    }

    private sealed record Outcome(Problem? Problem, IReadOnlyList<string> Warnings);
}
