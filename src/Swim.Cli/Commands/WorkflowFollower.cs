using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// Shows a workflow's progress until it finishes, for <c>swim run</c> and <c>swim watch</c>. An interactive terminal gets a live view,
/// other output gets one line per change, and JSON output gets the whole workflow on one line per change.
/// </summary>
internal static class WorkflowFollower
{
    /// <summary>Follows the workflow until it finishes, and returns the exit code.</summary>
    public static Task<int> FollowAsync(CommandRun run, string workflowId, string @namespace, Screen? screen, CancellationToken cancel) =>
        WorkflowOutcome.WithWatchHintAsync(run, workflowId, @namespace, async () =>
        {
            var updates = run.Client.WatchAsync(workflowId, @namespace, cancel);
            var finished = screen is null
                ? await ShowLinesAsync(run, updates, cancel).ConfigureAwait(false)
                : await ShowLiveAsync(run, screen, workflowId, updates, cancel).ConfigureAwait(false);
            return WorkflowOutcome.ExitCodeOf(finished);
        });

    private static async Task<Workflow> ShowLiveAsync(
        CommandRun run, Screen screen, string workflowId, IAsyncEnumerable<Workflow> updates, CancellationToken cancel)
    {
        var names = new NodeNames(run.Client);
        var view = new LiveView(run.Terminal, screen, workflowId, names.Of);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var backgroundWork = Task.WhenAll(
            TickAsync(view, run.Terminal.Clock, stopSource.Token), names.RefreshContinuouslyAsync(stopSource.Token));
        Workflow last = new();
        try
        {
            await foreach (var workflow in updates.ConfigureAwait(false)) view.Show(last = workflow);
        }
        finally
        {
            await stopSource.CancelAsync().ConfigureAwait(false);
            await backgroundWork.ConfigureAwait(false);
            view.Stop();
        }

        if (last.Tasks.Any(task => task.Executor.Length > 0 && !names.Contains(task.Executor)))
            await names.RefreshAsync(cancel).ConfigureAwait(false);
        view.Finish(last);
        await AddChainAsync(run, last, cancel).ConfigureAwait(false);
        WorkflowText.WriteOutcome(run.Terminal.Out, last);
        return last;
    }

    private static async Task TickAsync(LiveView view, TimeProvider clock, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(LiveView.Interval, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested) return;
            view.Tick();
        }
    }

    private static async Task<Workflow> ShowLinesAsync(CommandRun run, IAsyncEnumerable<Workflow> updates, CancellationToken cancel)
    {
        Workflow last = new();
        await foreach (var workflow in updates.ConfigureAwait(false))
        {
            await AddChainAsync(run, workflow, cancel).ConfigureAwait(false);
            run.Print(workflow, (writer, current) => WriteChanges(writer, last, current));
            last = workflow;
        }

        if (run.IsJson) return last;
        await WorkflowOutcome.ShowAsync(run, last, isWide: false, cancel).ConfigureAwait(false);
        return last;
    }

    // The changes that a watch streams don't include the chain.
    private static async Task AddChainAsync(CommandRun run, Workflow workflow, CancellationToken cancel)
    {
        if (workflow is { Method: not null, State: WorkflowState.Succeeded })
            workflow.Chain = await ChainLookup.FindAsync(run, workflow.WorkflowId, workflow.Namespace, cancel).ConfigureAwait(false);
    }

    private static void WriteChanges(TextWriter writer, Workflow before, Workflow after)
    {
        var previousById = before.Tasks.GroupBy(static task => task.Id).ToDictionary(
            static group => group.Key, static group => group.First());
        foreach (var task in after.Tasks)
        {
            var (state, attempt) = previousById.TryGetValue(task.Id, out var old) ? (old.State, old.Attempt) : (TaskState.Pending, 0);
            var progress = ProgressText.Of(task);
            if ((state, attempt) == (task.State, task.Attempt) && (progress.Length == 0 || progress == ProgressText.Of(old))) continue;
            var attemptText = task.Attempt > 1 ? $", attempt {task.Attempt}" : "";
            var detail = task.Error is { } error ? $": {error.Code}: {error.Message}" : progress.Length > 0 ? $": {progress}" : "";
            writer.WriteLine(Printable.Line($"{task.Id}  {EnumText.Of(task.State)}{attemptText}{detail}"));
        }

        var counts = RollbackText.CountsOf(after.Rollback);
        if (after.FinishedUnixMs == 0 && counts.Length > 0 && counts != RollbackText.CountsOf(before.Rollback)) writer.WriteLine(counts);
    }
}
