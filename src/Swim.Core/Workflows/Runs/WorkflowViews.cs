using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the <c>WorkflowView</c> that the API returns for a workflow, from the workflow's cells and task states. Outputs, error messages
/// and past attempts are limited by a <c>ViewBudget</c>, so that the view fits into one response.
/// </summary>
internal static class WorkflowViews
{
    /// <summary>
    /// The limit on task outputs in one view, 1.5 MiB. Outputs are included in document order if they fit. The limit exists because a
    /// default gRPC client accepts responses of up to 4 MiB.
    /// </summary>
    public const int OutputsBytesMax = 3 << 19;

    /// <summary>
    /// The limit on error messages in one view, about 1.5 million characters. Messages are included in document order, and those beyond the
    /// limit are cut to their beginning.
    /// </summary>
    public const int MessagesLengthMax = 3 << 19;

    private const int TruncatedLength = 80;

    /// <summary>Builds the view of a workflow, or of a range of its tasks. The workflow's definition must have arrived.</summary>
    public static WorkflowView Of(
        WorkflowCells cells, RunState run, AckLevel durable, int from = 0, int count = int.MaxValue, bool omitsOutputs = false)
    {
        var remaining = omitsOutputs ? ViewBudget.Full with { Outputs = 0 } : ViewBudget.Full;
        var tasks = new List<TaskView>(Math.Min(count, run.Definition.Tasks.Count));
        for (var at = from; at < run.Definition.Tasks.Count && tasks.Count < count; at++)
            tasks.Add(TaskOf(cells, run, run.Definition.Tasks[at], ref remaining));
        return Of(cells, run, durable, tasks, omitsOutputs);
    }

    /// <summary>
    /// Builds the view for clients that watch the workflow. Only the tasks that changed since the last call are rendered again.
    /// </summary>
    public static WorkflowView OfWatched(WorkflowCells cells, RunState run, AckLevel durable)
    {
        var cache = run.ViewCache ??= new TaskViewCache(run.Definition.Tasks.Count);
        var tasks = new List<TaskView>(run.Definition.Tasks.Count);
        foreach (var task in run.Definition.Tasks)
        {
            if (cache[task.Index] is null) RenderIntoCache(cells, run, task, cache);
            tasks.Add(cache[task.Index]!);
        }

        return cache.Fits ? Of(cells, run, durable, tasks) : Of(cells, run, durable);
    }

    private static void RenderIntoCache(WorkflowCells cells, RunState run, TaskDefinition task, TaskViewCache cache)
    {
        var remaining = ViewBudget.Full;
        var view = TaskOf(cells, run, task, ref remaining);
        cache.Set(task.Index, view, (ViewBudget.Full - remaining) with { Outputs = view.OutputBytes });
    }

    private static WorkflowView Of(WorkflowCells cells, RunState run, AckLevel durable, List<TaskView> tasks, bool omitsOutput = false)
    {
        var definition = run.Definition;
        var outcome = run.Outcome;
        var finishedMs = outcome.IsTerminal() ? DerivedRun.Of(cells).Summary!.FinishedMs : 0;
        var (output, failure) = omitsOutput ? default : OutputOf(cells, run, tasks);
        var facts = RunSummary.FactsOf(cells, run);
        if (failure is not null && failure != FlowCodes.NotHereYet && outcome == WorkflowState.Succeeded)
            facts = (facts ?? new([], false, null)) with { OutputError = $"{failure.Code}: {failure.Message}" };
        if (facts?.Rollback is { } counts) facts = facts with { Rollback = RollbackViews.WithEffects(counts, cells, run) };
        return new WorkflowView(
            cells.Id, cells.Submission!.Namespace, definition.Name, outcome, tasks, output, definition.Layers,
            cells.Created.PhysicalMs, finishedMs, durable, cells.SupersededBy)
        {
            SubmittedBy = cells.Submitter?.Name ?? "",
            CancelledBy = cells.Canceller?.Name ?? "",
            Merges = cells.Merges,
            Facts = facts,
        };
    }

    /// <summary>
    /// Builds a view with only the named task, whose output is included regardless of its size. If no task has that name, the view has no
    /// tasks.
    /// </summary>
    private static Reply OfTask(WorkflowCells cells, RunState run, AckLevel durable, string path)
    {
        var search = new TaskSearch(cells, path);
        if (search.IsAmbiguous) return search.ToRejection();
        var remaining = new ViewBudget(int.MaxValue, int.MaxValue, AttemptView.OfTaskBytesMax);
        var view = Of(cells, run, durable, count: 0) with { Output = default };
        return new Shown(search.Match is var (taskCells, task)
            ? view with { Tasks = [TaskOf(taskCells, taskCells.Run!, task, ref remaining)] }
            : view);
    }

    /// <summary>
    /// Returns the single task or the page of tasks that a command requests, without rendering the others. Returns null if the command
    /// requests all tasks with their outputs.
    /// </summary>
    public static Reply? PartOf(WorkflowCells cells, RunState run, AckLevel durable, GetCommand get)
    {
        if (get.Task.Length > 0) return OfTask(cells, run, durable, get.Task);
        if (get.Page is not var (from, count) || (from == 0 && count >= run.Definition.Tasks.Count))
            return get.OmitsOutputs ? new Shown(Of(cells, run, durable, omitsOutputs: true)) : null;
        return new Shown(Of(cells, run, durable, from, count, get.OmitsOutputs)) { Page = (from, run.Definition.Tasks.Count) };
    }

    /// <summary>Builds the view of one task within the budget <paramref name="remaining"/>, and subtracts the space that it uses.</summary>
    public static TaskView TaskOf(WorkflowCells cells, RunState run, TaskDefinition task, ref ViewBudget remaining)
    {
        var length = cells.ResultLengthOf(task.Index) ?? 0;
        var includesOutput = length <= remaining.Outputs;
        if (includesOutput) remaining.Outputs -= length;
        var state = run[task.Index];
        var status = state == TaskState.Skipped ? null : cells.StatusOf(task.Index);
        var failure = state == TaskState.Skipped ? FlowText.SkipReasonOf(cells, task) : FailureOf(status);
        if (failure?.Message.Length > TruncatedLength && (remaining.Messages -= failure.Message.Length) < 0)
            failure = failure with { Message = Truncate(failure.Message) };
        var detail = status?.Detail ?? TaskStatusDetail.Empty;
        var isFinished = status is not null && status.State.IsTerminal();
        var attemptBytes = (int)remaining.Attempts;
        var attempts = AttemptViews.Of(cells, task.Index, ref attemptBytes);
        remaining.Attempts = attemptBytes;
        return new TaskView(
            task.Id, task.Tool, NamesOf(run.Definition, task.DependsOn), state, status?.Attempt ?? 0,
            detail.Executor, includesOutput ? cells.ResultOf(task.Index) ?? default : default, length, failure, StartedOf(status, detail),
            isFinished ? status!.Timestamp.PhysicalMs : 0)
        {
            // `status` is null for a skipped task, which still has a generation.
            Generation = cells.StatusOf(task.Index)?.Generation ?? 0,
            Attempts = attempts,
            DroppedAttempts = status is null ? 0 : DroppedAttempts.Of(cells, task.Index, status.Generation).Count,
            Child = status?.IsControl == true ? cells.ChildIdOf(task.Index) : null,
            Progress = state != TaskState.Running ? null
                : status!.IsControl ? FlowText.ProgressOf(cells, task, status!)
                : ProgressOf(run, task.Index, detail.Token),
            StaleInputs = task.RecordsInputs ? StaleInputsOf(cells, run, task) : [],
        };
    }

    private static string[] StaleInputsOf(WorkflowCells cells, RunState run, TaskDefinition task) =>
        NamesOf(run.Definition, [.. StaleInputs.FindStale(cells, run, task).Take(MergeReport.NamedMax).Select(static input => input.Task)]);

    private static string[] NamesOf(WorkflowDefinition definition, IReadOnlyList<int> tasks)
    {
        var names = tasks.Count == 0 ? [] : new string[tasks.Count];
        for (var at = 0; at < names.Length; at++) names[at] = definition.Tasks[tasks[at]].Id;
        return names;
    }

    private static TaskProgress? ProgressOf(RunState run, int task, ulong token) =>
        run.Progress?.GetValueOrDefault(task) is { } report && report.Token == token ? report.Progress : null;

    // The executor's start time arrives with the result. Until then, the claim's timestamp, which is the token, serves as the start time.
    private static long StartedOf(TaskStatus? status, TaskStatusDetail detail) =>
        status is { State: TaskState.Running } ? new HlcTimestamp(detail.Token).PhysicalMs : detail.StartedUnixMs;

    private static TaskFailure? FailureOf(TaskStatus? status) =>
        status?.Detail.Failure is { } failure && (failure.Code.Length > 0 || failure.Retryable) ? failure : null;

    // Avoids splitting a surrogate pair.
    private static string Truncate(string message) =>
        $"{message.AsSpan(0, char.IsHighSurrogate(message[TruncatedLength - 1]) ? TruncatedLength - 1 : TruncatedLength)}… (ask for this task alone to read on)";

    // If the output refers to a task without a result, it stays empty, and the task's error explains why. The output is cached, because it
    // can be expensive to compute and every waiting client receives it.
    private static (ReadOnlyMemory<byte> Json, TaskFailure? Failure) OutputOf(WorkflowCells cells, RunState run, List<TaskView> tasks)
    {
        var definition = run.Definition;
        if (!definition.HasOutput || !run.Outcome.IsTerminal() || definition.Template is not null) return default;
        if (ResultAsOutput(cells, run, tasks) is { } result) return (result, null);
        if (run.Output is not { } cached || (cached.Version != cells.OwningBucket!.Version && MayHaveChanged(cells, cached)))
        {
            var values = new FlowValueResolver { NeedsSuccess = true, KeepsSpelling = true };
            var value = values.Resolve(definition.Output, new ValueScope(cells, 0));
            run.Output = cached = (cells.OwningBucket!.Version, values.Failure is null
                ? CanonicalJson.Write(value, keepsSpelling: true)
                : default, ToOutputFailure(values.Failure));
        }

        return (cached.Json, cached.Failure);
    }

    // An output that is just one task's result, as that of every job is, needs no parsing. It shares the bytes of the task's view.
    private static ReadOnlyMemory<byte>? ResultAsOutput(WorkflowCells cells, RunState run, List<TaskView> tasks)
    {
        if (run.Definition.OutputTaskId is not [_, ..] id) return null;
        if (run.Definition.Find(id) is not { } task || run.Rules[task.Index] != FlowOutcome.Succeeded) return null;
        if (cells.WinnerOf(task.Index) is not { } winner || RunPayloads.Result(winner).RefersToChild) return null;
        return tasks.Find(view => view.Id == id) is { Output.IsEmpty: false } shown ? shown.Output : cells.ResultOf(task.Index);
    }

    // A value depends only on the workflow's own tree. A failure can also mean that a part of the tree is still missing.
    private static bool MayHaveChanged(WorkflowCells cells, (long Version, ReadOnlyMemory<byte> Json, TaskFailure? Failure) cached) =>
        cached.Failure is not null || cells.Root is not { } root || root.Tree().Any(member => member.Version > cached.Version);

    // The standard message is about a task's arguments, so it is reworded for the workflow's output.
    private static TaskFailure? ToOutputFailure(TaskFailure? failure) => failure != ArgumentResolver.TooManyBytes ? failure : failure with
    {
        Message = $"The workflow's 'output' exceeds {WorkflowLimits.ArgumentsBytesMax} bytes: read the outputs of its tasks singly.",
    };
}
