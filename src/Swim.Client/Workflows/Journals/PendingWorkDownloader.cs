using System.Text.Json;
using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Client.Workflows.Calls;
using Swim.Client.Workflows.Replay;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Workflows.Journals;

/// <summary>
/// Downloads the values that a run has stored outside its journal: compensations, unreceived results and signals, and the arguments of a
/// run that hasn't started. Replay tests check that new code can read them. This class uses only calls that every node with workflow
/// methods supports.
/// </summary>
internal sealed class PendingWorkDownloader(SwimClient client, JournalFile journal, CancellationToken cancel)
{
    private const int PageSize = 1_000;
    private const int ReadsAtOnce = 8;

    private readonly string _namespace = journal.Run.Namespace;
    private readonly string _id = journal.Run.WorkflowId;
    private readonly PendingWork _pending = journal.Pending ?? new();

    /// <summary>Adds the values to the journal. If there are none, the journal keeps the format that older packages read.</summary>
    public async Task<JournalFile> AddAsync()
    {
        var run = await client.GetAsync(_id, _namespace, cancel: cancel).ConfigureAwait(false);
        var method = run.Tasks.FirstOrDefault(task => task.Tool == journal.Run.Tool)?.Id;

        // A successor that is known only from its predecessor's last decision already has its arguments.
        var hasArguments = _pending.ArgumentsJson.Length > 0;
        _pending.StartedByDocument = !hasArguments && method is not (JobDocument.TaskId or StepDocument.TaskId);
        if (!run.State.HasEnded())
        {
            if (journal.Decisions.Count > 0)
                await ReadStepsAsync().ConfigureAwait(false);
            else if (!hasArguments)
                _pending.ArgumentsJson = (await FindInputAsync(_id, method ?? "").ConfigureAwait(false))?.ArgumentsJson ?? "";
            await ReadSignalsAsync().ConfigureAwait(false);
        }

        if (_pending.CalculateSize() > 0)
            (journal.SwimJournal, journal.Pending) = (Math.Max(journal.SwimJournal, JournalText.FormatWithPending), _pending);
        return journal;
    }

    private async Task ReadStepsAsync()
    {
        // Only the calls in this journal are read, because the run may have made more since the journal was downloaded.
        var calls = journal.Decisions.SelectMany(static decision => decision.Commands)
            .Where(static command => command.Kind is DecisionCommand.Types.Kind.Call or DecisionCommand.Types.Kind.Send)
            .Select(static command => command.Step).ToHashSet();
        if (calls.Count == 0) return;
        var request = new ListStepsRequest { Namespace = _namespace, WorkflowId = _id, PageSize = PageSize };
        do
        {
            var page = await client.ListStepsAsync(request, cancel).ConfigureAwait(false);
            foreach (var steps in page.Steps.Where(step => calls.Contains(step.Step)).Chunk(ReadsAtOnce))
            {
                var documents = await Task.WhenAll(steps.Select(FindDocumentAsync)).ConfigureAwait(false);
                foreach (var (step, document) in steps.Zip(documents))
                {
                    if (document is not null) AddTasks(step, JsonMatcher.Parse(document), isCompensation: false, isInFlow: false);
                    if (step is { State: WorkflowStepState.Ended, Result: not null }) await ReadResultAsync(step).ConfigureAwait(false);
                }
            }

            request.From = page.Next;
        }
        while (request.From != 0);
    }

    private async Task<string?> FindDocumentAsync(StepDetails step)
    {
        if (step.Kind == WorkflowStepKind.Message) return null;
        var child = step.ChildId;
        if (step.Kind == WorkflowStepKind.Flow)
        {
            // The step's `ChildId` is the flow itself. The call's compensation is in the workflow that wraps the flow.
            var flow = await OrNullAsync(client.GetAsync(child, _namespace, cancel: cancel)).ConfigureAwait(false);
            if (flow is not null && flow.ParentId != _id) child = flow.ParentId;
        }

        return (await FindInputAsync(child, "").ConfigureAwait(false))?.DocumentJson;
    }

    private void AddTasks(StepDetails step, JsonElement document, bool isCompensation, bool isInFlow)
    {
        // A step that timed out may still take effect.
        if (step.State == WorkflowStepState.Failed && step.Error?.Code != SwimErrorCodes.Timeout) return;
        if (!document.TryGetProperty("tasks", out var tasks)) return;
        foreach (var task in tasks.EnumerateArray())
        {
            if (task.TryGetProperty("compensate", out var compensation)) AddTasks(step, compensation, isCompensation: true, isInFlow);
            if (task.TryGetProperty("$body", out var body) && step.State == WorkflowStepState.Running)
                AddTasks(step, body, isCompensation, isInFlow: true);
            if (!isCompensation && !isInFlow) continue;
            _pending.Tasks.Add(new PendingTask
            {
                Step = step.Step,
                Tool = task.GetProperty("tool").GetString(),
                ArgumentsJson = task.TryGetProperty("arguments", out var arguments) ? arguments.GetRawText() : "{}",
                InFlow = isInFlow,
            });
        }
    }

    private async Task ReadResultAsync(StepDetails step)
    {
        var request = new ListStepsRequest { Namespace = _namespace, WorkflowId = _id, Step = step.Step };
        if (step.Result.Json.Length == 0) step = (await client.ListStepsAsync(request, cancel).ConfigureAwait(false)).Steps[0];
        if (step.Result is { } result) _pending.Results[step.Step] = result.Json;
    }

    // Only the history has the payloads of unreceived signals.
    private async Task ReadSignalsAsync()
    {
        var status = await client.GetStatusAsync(new() { Namespace = _namespace, WorkflowId = _id }, cancel).ConfigureAwait(false);
        if (status.UnreceivedEventCount == 0) return;
        var history = new List<HistoryEntry>();
        var request = new GetHistoryRequest { Namespace = _namespace, WorkflowId = _id, WithSignals = true };
        do
        {
            var page = await client.HistoryAsync(request, cancel).ConfigureAwait(false);
            history.AddRange(page.Entries);
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);

        // The history begins with an entry of the run itself, and also has the signals of its children.
        var unreceived =
            from entry in history
            where entry.Kind == HistoryKind.Event && entry.Task == history[0].Task && entry.SignalJson.Length > 0
            select new PendingSignal { Name = entry.SignalName, Json = entry.SignalJson };
        _pending.Signals.AddRange(unreceived.Distinct());
    }

    private Task<GetInputResponse?> FindInputAsync(string id, string task) =>
        OrNullAsync(client.GetInputAsync(new() { Namespace = _namespace, WorkflowId = id, TaskId = task }, cancel));

    // A step's child may not have started, and arguments may depend on tasks that haven't finished.
    private static async Task<T?> OrNullAsync<T>(Task<T> read)
        where T : class
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        // Error: ARGUMENTS_NOT_KNOWN (workflow state). The attempt doesn't exist, or its arguments depend on results that aren't available
        // yet.
        // Remedy: Check the attempt number, or wait for the dependencies.
        catch (SwimException error) when (error is { Status: StatusCode.NotFound } or { Code: "ARGUMENTS_NOT_KNOWN" })
        {
            return null;
        }
    }
}
