using System.CommandLine;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim dead-letters</c>, which lists tasks and compensations that have failed permanently. The list is derived from the
/// failed workflows. It isn't a separate queue, because a copy of a task would get a new idempotency key and could repeat an effect such as
/// a payment.
/// </summary>
internal sealed class DeadLettersCommand(SwimClient client, string namespaceName, int limit)
{
    private const int DefaultLimit = 100, LimitMax = 100_000, PageSize = 200;

    private const string HowToReplay =
        "'swim retry ID' retries failed compensations, and the tasks of a workflow that was not rolled back.";

    private readonly DeadLetters _result = new();
    private readonly HashSet<(string Workflow, string Task)> _tasksWithUnknownEffect = [];

    private bool IsFull => _result.Letters.Count >= limit;

    public static Command Create(CommandRunner runner)
    {
        var command = new Command("dead-letters", "Lists permanently failed tasks and compensations, newest first.");
        var filter = new WorkflowFilter(command);
        var limitOption = new Option<int>("--limit")
        {
            Description = "Maximum number of entries.",
            HelpName = "N",
            DefaultValueFactory = _ => DefaultLimit,
        };
        command.Add(limitOption);
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: filter.IsSearch(parsed), async (run, deadline) =>
        {
            if (parsed.GetValue(limitOption) is < 1 or > LimitMax) throw new BadInputException($"--limit must be 1 to {LimitMax}.");
            var request = filter.BuildRequest(parsed, TimeProvider.System);
            run.Print(await run.WaitForReplyAsync(FindAllAsync(run.Client, request, parsed.GetValue(limitOption), deadline)).ConfigureAwait(
                false), Write);
            return ExitCode.Ok;
        }, cancel));
        return command;
    }

    private static void Write(TextWriter writer, DeadLetters deadLetters)
    {
        var table = new TextTable("WORKFLOW", "NAME", "TASK", "STATE", "ERROR");
        foreach (var letter in deadLetters.Letters)
            table.Add(letter.WorkflowId, letter.Name, letter.Task, letter.State, RollbackText.ErrorOf(letter.Error));
        if (deadLetters.Letters.Count > 0) table.WriteTo(writer);
        writer.WriteLine(deadLetters.Letters.Count == 0 ? "No dead letters." : HowToReplay);
        if (deadLetters.Incomplete)
            writer.WriteLine("There may be more. Increase --limit, start any nodes that are down, or use 'swim get' for large rollbacks.");
    }

    // A run that succeeded has dead letters only if it has a stray or unknown effect. There may be millions of successful runs, so the
    // nodes filter them by error code.
    private static async Task<DeadLetters> FindAllAsync(
        SwimClient client, ListWorkflowsRequest request, int limit, CancellationToken cancel)
    {
        if (request.States.Count > 0) return await SearchAsync(request).ConfigureAwait(false);
        var failed = await SearchAsync(new(request) { States = { WorkflowState.Failed, WorkflowState.Partial, WorkflowState.Cancelled } })
            .ConfigureAwait(false);
        var error = request.Error.Length > 0 ? request.Error : Core.Contract.RollbackView.StrayCode;
        var stray = await SearchAsync(new(request) { States = { WorkflowState.Succeeded }, Error = error }).ConfigureAwait(false);
        if (stray.Letters.Count == 0) return failed;
        var letters = failed.Letters.Concat(stray.Letters).OrderByDescending(static letter => letter.FinishedUnixMs).ToList();
        var isIncomplete = failed.Incomplete || stray.Incomplete || letters.Count > limit;
        return new DeadLetters { Letters = { letters.Take(limit) }, Incomplete = isIncomplete };

        Task<DeadLetters> SearchAsync(ListWorkflowsRequest query) =>
            new DeadLettersCommand(client, query.Namespace, limit).FindAsync(query, cancel);
    }

    private async Task<DeadLetters> FindAsync(ListWorkflowsRequest request, CancellationToken cancel)
    {
        do
        {
            var page = await WorkflowPages.ReadAsync(client, request, PageSize, cancel).ConfigureAwait(false);
            foreach (var summary in page.Workflows.Where(HasLetters).TakeWhile(_ => !IsFull))
                await AddAsync(summary, summary.WorkflowId, "", cancel).ConfigureAwait(false);
            _result.Incomplete |= page.Incomplete || IsFull;

            // A page token that doesn't advance would cause an endless loop.
            request.PageToken = page.NextPageToken == request.PageToken ? "" : page.NextPageToken;
        }
        while (request.PageToken.Length > 0 && !IsFull);
        return _result;
    }

    private static bool HasLetters(WorkflowSummary summary) =>
        summary.TasksFailed > 0 || summary.State == WorkflowState.Failed || summary.Rollback is { Failed: > 0 } or { Unknown: > 0 }
        || summary is { State: WorkflowState.Succeeded or WorkflowState.Cancelled, Rollback.Owed: > 0 };

    // Adds the failures of a workflow and, recursively, of its children. Returns false if the workflow has no failed task.
    private async Task<bool> AddAsync(WorkflowSummary root, string id, string path, CancellationToken cancel)
    {
        if (await TryGetAsync(id, cancel).ConfigureAwait(false) is not { } workflow) return false;
        if (workflow.Rollback is { } rollback) Add(root, rollback);
        // A task that timed out is cancelled instead of failed, so it is recognized by its error code.
        var failed = workflow.Tasks.Where(static task => task.State == TaskState.Failed || task.Error?.Code == "TIMEOUT").ToList();
        foreach (var task in failed.TakeWhile(_ => !IsFull))
        {
            var isReportedByChild = task.ChildId.Length > 0
                && await AddAsync(root, task.ChildId, $"{path}{task.Id}/", cancel).ConfigureAwait(false);
            if (!isReportedByChild) Add(root, path + task.Id, "FAILED", task.Error);
        }

        return failed.Count > 0;
    }

    private void Add(WorkflowSummary root, Rollback rollback)
    {
        var unresolved = rollback.Effects.Where(static effect => effect.State < EffectState.Waived).ToList();
        foreach (var effect in unresolved) Add(root, effect.Task, RollbackText.StateName(effect.State), effect.Error);
        _result.Incomplete |= unresolved.Count < rollback.Failed + rollback.Owed + rollback.Unknown;
    }

    private void Add(WorkflowSummary root, string task, string state, Error? error)
    {
        // A task with an unknown effect was already listed with the rollback.
        if (IsFull || (state == "FAILED" && _tasksWithUnknownEffect.Contains((root.WorkflowId, task)))) return;
        if (state == "UNKNOWN") _tasksWithUnknownEffect.Add((root.WorkflowId, task));
        _result.Letters.Add(new DeadLetter
        {
            WorkflowId = root.WorkflowId,
            Name = root.Name,
            Task = task,
            State = state,
            Error = error,
            FinishedUnixMs = root.FinishedUnixMs,
        });
    }

    // Returns null if the workflow was deleted after it was listed.
    private async Task<Workflow?> TryGetAsync(string id, CancellationToken cancel)
    {
        try
        {
            return await client.GetAsync(id, namespaceName, cancel: cancel).ConfigureAwait(false);
        }
        catch (SwimException exception) when (exception.Status == Grpc.Core.StatusCode.NotFound)
        {
            return null;
        }
    }
}
