using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Swim.Client;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Actions;

/// <summary>Does what a dialog has sent, to each of its targets.</summary>
internal static class Deeds
{
    private const int RateLimitWaitsMax = 10;

    private static readonly ParallelOptions AtOnce = new() { MaxDegreeOfParallelism = 16 };

    /// <summary>Gives where to go next, or else the page that tells what has failed.</summary>
    public static async Task<(PageAddress? Next, Page? Page)> RunAsync(Visit visit, PostedForm form)
    {
        var targets = form.Targets;
        if (PageAction.Find(form["action"]) is not { } action || targets.Count is 0 or > Questions.TargetsMax)
        {
            throw new HttpRefusal(
                StatusCodes.Status400BadRequest, "INVALID_ARGUMENT", $"The form needs an action and 1 to {Questions.TargetsMax} targets.");
        }

        var problems = new Problem?[targets.Count];
        var positions = Enumerable.Range(0, targets.Count);
        var groups = action == PageAction.Retry ? BulkOrder.RetryGroups(positions, at => targets[at].Id) : positions.Chunk(1);
        await Parallel.ForEachAsync(groups, AtOnce, async (group, _) =>
        {
            foreach (var at in group) problems[at] = await TryAsync(action, visit, targets[at], form).ConfigureAwait(false);
        }).ConfigureAwait(false);
        var failed = targets.Zip(problems).Where(static one => one.Second is not null).OrderBy(one => IsSkipped(one.Second!)).ToList();
        if (failed.Count == 0) return (After(visit.Address.Plain, action, targets.Count), null);
        var dialog = new Dialog(action, [.. failed.Select(static one => new DialogLine(one.First, "", null, one.Second!.Error.Message))])
        {
            Done = targets.Count - failed.Count,
            Skipped = failed.Count(one => IsSkipped(one.Second!)),
            Status = failed.Count == targets.Count ? failed[0].Second!.Status : null,
        };
        return (null, new Page(await Screen.LoadAsync(visit).ConfigureAwait(false), visit) { Dialog = dialog });

        bool IsSkipped(Problem problem) =>
            problem.Error.Code == SwimErrorCodes.Outdated || (problem.Error.Code == "NOT_WAITING" && targets.Count > 1);
    }

    private static PageAddress After(PageAddress address, PageAction action, int count) =>
        (action == PageAction.Delete && address["run"].Length > 0 ? address.Home : address)
        .With("done", action.Name).With("count", count.ToString(CultureInfo.InvariantCulture));

    private static async Task<Problem?> TryAsync(PageAction action, Visit visit, Target target, PostedForm form, int waits = 0)
    {
        try
        {
            await action.CallAsync(visit, target, form).ConfigureAwait(false);
            return null;
        }
        catch (RpcException failure) when (waits < RateLimitWaitsMax && ApiErrors.CodeOf(failure) == "RATE_LIMITED")
        {
            // Through 'swim ui', each target counts toward the token's rate limit, which is replenished every second.
            await Task.Delay(TimeSpan.FromSeconds(1), visit.Visitor.Ending).ConfigureAwait(false);
            return await TryAsync(action, visit, target, form, waits + 1).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            return Problem.Of(failure);
        }
    }
}
