using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli.Commands;

/// <summary>
/// Shows a workflow's progress until it finishes, for <c>swim run</c> and <c>swim watch</c>. An interactive terminal gets a live view,
/// other output gets one line per change, and JSON output gets the whole workflow on one line per change.
/// </summary>
internal static class WorkflowFollowing
{
    /// <summary>Follows the workflow until it finishes, and returns the exit code.</summary>
    public static Task<int> FollowAsync(CommandRun run, string workflowId, string @namespace, Screen? screen, CancellationToken cancel) =>
        WorkflowOutcome.StayingAsync(run, workflowId, @namespace, async () =>
        {
            var news = run.Client.WatchAsync(workflowId, @namespace, cancel);
            var end = screen is null
                ? await LinesAsync(run, news, cancel).ConfigureAwait(false)
                : await LiveAsync(run, screen, workflowId, news, cancel).ConfigureAwait(false);
            return WorkflowOutcome.CodeOf(end);
        });

    private static async Task<Workflow> LiveAsync(CommandRun run, Screen screen, string workflowId, IAsyncEnumerable<Workflow> news, CancellationToken cancel)
    {
        var names = new NodeNames(run.Client);
        var view = new LiveView(run.Terminal, screen, workflowId, names.Of);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var beside = Task.WhenAll(TickAsync(view, run.Terminal.Clock, over.Token), names.KeepLearningAsync(over.Token));
        Workflow last = new();
        try
        {
            await foreach (var workflow in news.ConfigureAwait(false)) view.Show(last = workflow);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await beside.ConfigureAwait(false);
            view.Leave();
        }

        if (last.Tasks.Any(task => task.Executor.Length > 0 && !names.Knows(task.Executor))) await names.LearnAsync(cancel).ConfigureAwait(false);
        view.Finish(last);
        await AddChainAsync(run, last, cancel).ConfigureAwait(false);
        WorkflowText.WriteOutcome(run.Terminal.Out, last);
        return last;
    }

    private static async Task TickAsync(LiveView view, TimeProvider clock, CancellationToken over)
    {
        while (true)
        {
            await Task.Delay(LiveView.Interval, clock, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (over.IsCancellationRequested) return;
            view.Tick();
        }
    }

    private static async Task<Workflow> LinesAsync(CommandRun run, IAsyncEnumerable<Workflow> news, CancellationToken cancel)
    {
        Workflow last = new();
        await foreach (var workflow in news.ConfigureAwait(false))
        {
            await AddChainAsync(run, workflow, cancel).ConfigureAwait(false);
            run.Print(workflow, (writer, shown) => WriteChanges(writer, last, shown));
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

    private static void WriteChanges(TextWriter writer, Workflow before, Workflow now)
    {
        var known = before.Tasks.GroupBy(static task => task.Id).ToDictionary(static group => group.Key, static group => group.First());
        foreach (var task in now.Tasks)
        {
            var (state, attempt) = known.TryGetValue(task.Id, out var old) ? (old.State, old.Attempt) : (TaskState.Pending, 0);
            var progress = ProgressText.Of(task);
            if ((state, attempt) == (task.State, task.Attempt) && (progress.Length == 0 || progress == ProgressText.Of(old))) continue;
            var tried = task.Attempt > 1 ? $", attempt {task.Attempt}" : "";
            var why = task.Error is { } error ? $": {error.Code}: {error.Message}" : progress.Length > 0 ? $": {progress}" : "";
            writer.WriteLine(Printable.Line($"{task.Id}  {StateWord.Of(task.State)}{tried}{why}"));
        }

        var counts = RollbackText.CountsOf(now.Rollback);
        if (now.FinishedUnixMs == 0 && counts.Length > 0 && counts != RollbackText.CountsOf(before.Rollback)) writer.WriteLine(counts);
    }
}
