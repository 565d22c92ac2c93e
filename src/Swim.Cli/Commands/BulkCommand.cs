using System.CommandLine;
using System.Text.Json.Nodes;
using Grpc.Core;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim bulk</c>, which applies one action to all workflows that match a filter. By default it only prints a preview and a
/// confirmation code. When it is run again with that code, it acts only on workflows that were in the preview.
/// </summary>
internal sealed class BulkCommand(WorkflowFilter filter, HeaderFilter headers)
{
    private const int CountMax = 100_000;
    private const int MaxConcurrency = 32;
    private const string NotWaiting = "NOT_WAITING";

    private static readonly WorkflowState[] Unsuccessful = [WorkflowState.Failed, WorkflowState.Partial, WorkflowState.Cancelled];
    private static readonly WorkflowActivity[] Delayed = [WorkflowActivity.Scheduled, WorkflowActivity.Retrying];

    private readonly Argument<string> _action = new("ACTION") { Description = "retry, run-now, cancel, pause, resume or delete." };
    private readonly Option<string> _confirm =
        new("--confirm")
        {
            Description = "Confirmation code from the preview. Applies the action to those of its workflows that still match.",
            HelpName = "CODE",
        };
    private readonly Option<bool> _yes = new("--yes") { Description = "Applies the action without confirmation, for scripts." };
    private readonly Option<string> _reason =
        new("--reason") { Description = "Reason to record in the history. 'cancel' and 'delete' don't record one.", HelpName = "TEXT" };

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("bulk", "Previews a bulk action. With --confirm, applies it only to the listed workflows.");
        var self = new BulkCommand(new WorkflowFilter(command), new HeaderFilter(command));
        command.Add(self._action.AcceptOnlyFromAmong("retry", "run-now", "cancel", "pause", "resume", "delete"));
        foreach (var option in new Option[] { self._confirm, self._yes, self._reason }) command.Add(option);
        command.SetAction(
            (parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, (run, limit) => self.RunAsync(run, parsed, limit), cancel));
        return command;
    }

    private async Task<int> RunAsync(CommandRun run, ParseResult parsed, CancellationToken cancel)
    {
        filter.RejectEmptyOptions(parsed);
        var action = parsed.GetRequiredValue(_action);
        if (action is "cancel" or "delete" && parsed.GetValue(_reason) is { Length: > 0 })
        {
            await run.Terminal.Error.WriteLineAsync(
                $"swim: --reason is ignored, because '{action}' doesn't record a reason. Only retry, run-now, pause and resume do.")
                .ConfigureAwait(false);
        }

        var request = filter.BuildRequest(parsed, TimeProvider.System);
        var workflows = await FindAsync(run, parsed, request, action, cancel).ConfigureAwait(false);
        var (previews, confirmationCode) = (new BulkPreviews(action, run.Terminal.Environment), parsed.GetValue(_confirm));
        var code = confirmationCode ?? previews.CodeOf(workflows);
        if (confirmationCode is not null)
        {
            var (confirmed, missing) = previews.Confirm(confirmationCode, workflows);

            // A deletion applies to single runs. A finished run is still listed after its chain has moved on.
            var newest = action == "delete"
                ? []
                : await BulkChains.FindNewestRunsAsync(run.Client, request.Namespace, missing, cancel).ConfigureAwait(false);
            newest.RemoveAll(workflow => !IsApplicable(action, workflow) || !request.States.Contains(workflow.State));
            confirmed = [.. confirmed.UnionBy(newest, IdOf)];
            ReportSkipped(run.Terminal.Error, workflows.ExceptBy(confirmed.Select(IdOf), IdOf).Count(), missing.Count - newest.Count);
            workflows = confirmed;
        }

        if (!run.IsJson) ListText.Write(run.Terminal.Out, workflows, showFullIds: true);
        var shouldApply = confirmationCode is not null || parsed.GetValue(_yes);
        if (!shouldApply) previews.Save(workflows);
        var outcome = new BulkOutcome();
        if (shouldApply)
            await ApplyAsync(run.Client, workflows, action, parsed.GetValue(_reason) ?? "", outcome, cancel).ConfigureAwait(false);
        if (run.IsJson) WriteJson(run.Terminal.Out, workflows, code, shouldApply, outcome);
        else if (shouldApply) WriteResult(run.Terminal.Out, action, workflows.Count, outcome);
        else await run.Terminal.Out.WriteLineAsync($"Nothing was done. To {action} these {workflows.Count}, add --confirm {code}")
            .ConfigureAwait(false);
        return outcome.Errors.Count == 0 ? ExitCode.Ok : ExitCode.Failed;
    }

    private async Task<List<WorkflowSummary>> FindAsync(
        CommandRun run, ParseResult parsed, ListWorkflowsRequest request, string action, CancellationToken cancel)
    {
        if (request.States.Count == 0) request.States.Add(DefaultStatesFor(action));
        if (action == "run-now" && request.Activities.Count == 0) request.Activities.Add(Delayed);
        var response = await headers.ReadAsync(run, parsed, request, CountMax, cancel).ConfigureAwait(false);
        if (response.NextPageToken.Length > 0)
            throw new BadInputException($"More than {CountMax} workflows match: narrow the filter with --since and --until.");
        if (response.Incomplete)
            await run.Terminal.Error.WriteLineAsync($"swim: {ListText.DescribeUnreachable(response)}").ConfigureAwait(false);
        return [.. response.Workflows.Where(workflow => IsApplicable(action, workflow))];
    }

    // A cancelled workflow is retried only if --state includes it explicitly.
    private static WorkflowState[] DefaultStatesFor(string action) => action switch
    {
        "retry" => [WorkflowState.Failed, WorkflowState.Partial],
        "delete" => [WorkflowState.Succeeded, .. Unsuccessful],
        _ => [WorkflowState.Running],
    };

    /// <summary>Returns true if the action makes sense for the workflow. Child workflows are never acted on directly.</summary>
    private static bool IsApplicable(string action, WorkflowSummary workflow) => workflow.ParentId.Length == 0 && action switch
    {
        "retry" => Unsuccessful.Contains(workflow.State) || (workflow.State == WorkflowState.Running && workflow.TasksFailed > 0),
        "run-now" => workflow is { State: WorkflowState.Running, Paused: false } && Delayed.Contains(workflow.Activity),
        "pause" or "resume" => workflow.State == WorkflowState.Running && workflow.Paused == (action == "resume"),
        _ => DefaultStatesFor(action).Contains(workflow.State),
    };

    private static string IdOf(WorkflowSummary workflow) => workflow.WorkflowId;

    private static void ReportSkipped(TextWriter error, int notPreviewed, int noLongerMatching)
    {
        if (notPreviewed > 0) error.WriteLine($"swim: skipped workflows that were not in the preview: {notPreviewed}");
        if (noLongerMatching > 0) error.WriteLine($"swim: skipped workflows that no longer match: {noLongerMatching}");
    }

    private static System.Threading.Tasks.Task ApplyAsync(
        SwimClient client, List<WorkflowSummary> workflows, string action, string reason, BulkOutcome outcome, CancellationToken cancel)
    {
        var groups = action == "retry" ? BulkOrder.RetryGroups(workflows, static workflow => workflow.WorkflowId) : workflows.Chunk(1);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancel };
        return Parallel.ForEachAsync(groups, options, async (group, token) =>
        {
            foreach (var workflow in group)
            {
                try
                {
                    await CallAsync(
                        client, action, new() { Namespace = workflow.Namespace, WorkflowId = workflow.WorkflowId, Reason = reason }, token)
                        .ConfigureAwait(false);
                }
                catch (SwimException failure)
                {
                    var reasons = failure.Code is SwimErrorCodes.Outdated or NotWaiting ? outcome.Skipped : outcome.Errors;
                    lock (reasons) reasons[workflow.WorkflowId] = $"{failure.Code}: {failure.Message}";
                }
            }
        });
    }

    /// <summary>Calls the API for one workflow. The pause request only carries the namespace, ID and reason for all actions.</summary>
    private static System.Threading.Tasks.Task CallAsync(
        SwimClient client, string action, PauseWorkflowRequest request, CancellationToken token) =>
        action switch
        {
            "retry" => client.RetryAsync(
                new() { Namespace = request.Namespace, WorkflowId = request.WorkflowId, Reason = request.Reason, Bulk = true }, token),
            "run-now" => RunNowAsync(
                client, new() { Namespace = request.Namespace, WorkflowId = request.WorkflowId, Reason = request.Reason }, token),
            "cancel" => client.CancelAsync(request.WorkflowId, request.Namespace, token),
            "pause" => client.PauseAsync(request, token),
            "resume" => client.ResumeAsync(request, token),
            _ => client.DeleteAsync(new() { Namespace = request.Namespace, WorkflowId = request.WorkflowId }, token),
        };

    private static async System.Threading.Tasks.Task RunNowAsync(
        SwimClient client, RescheduleWorkflowRequest request, CancellationToken token)
    {
        if ((await client.RescheduleAsync(request, token).ConfigureAwait(false)).Moved) return;
        throw new SwimException(StatusCode.FailedPrecondition, NotWaiting, "It no longer waits for a delay or a retry.", retryable: false);
    }

    private static void WriteResult(TextWriter writer, string action, int count, BulkOutcome outcome)
    {
        var (failed, skipped) = (outcome.Errors.Count, outcome.Skipped.Count);
        foreach (var (id, error) in outcome.Skipped.Concat(outcome.Errors)) writer.WriteLine(Printable.Line($"{id}  {error}"));
        writer.WriteLine($"{action}: {count - failed - skipped} done, {failed} failed{(skipped > 0 ? $", {skipped} skipped" : "")}");
    }

    private static void WriteJson(TextWriter writer, List<WorkflowSummary> workflows, string code, bool acted, BulkOutcome outcome) =>
        writer.WriteLine(new JsonObject
        {
            ["workflow_ids"] = new JsonArray([.. workflows.Select(static workflow => (JsonNode)workflow.WorkflowId)]),
            ["confirm"] = code,
            ["acted"] = acted,
            ["errors"] = JsonOf(outcome.Errors),
            ["skipped"] = JsonOf(outcome.Skipped),
        }.ToJsonString());

    private static JsonObject JsonOf(SortedDictionary<string, string> reasons) =>
        new(reasons.Select(static entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value)));

    /// <summary>The workflows on which the action had no effect, by ID, each with the reason.</summary>
    private sealed class BulkOutcome
    {
        public SortedDictionary<string, string> Errors { get; } = new(StringComparer.Ordinal);

        public SortedDictionary<string, string> Skipped { get; } = new(StringComparer.Ordinal);
    }
}
