using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the <c>Dispatch</c> message that tells an executor to start a claimed attempt. The message has everything that the executor
/// needs, because the executor may not store the workflow.
/// </summary>
internal static class DispatchBuilder
{
    /// <summary>Builds the dispatch of a claimed attempt. The caller sets its credit count.</summary>
    public static Dispatch Build(
        TurnContext turn, RunWriter writes, WorkflowCells cells, AttemptId attempt, SlotSource slot, CallArguments arguments)
    {
        if (Assertions.Enabled) Assertions.Check(arguments.Failure is null, "an attempt is dispatched only with resolved arguments");
        var task = cells.Definition!.Tasks[attempt.Task];
        var key = EffectWriter.KeyOf(cells, attempt);
        var isPreemptible = LossPolicy.MayBePreempted(cells, task, attempt.Generation);
        var json = ToolTrace.Concerns(task.Tool) ? ToolTrace.Inject(task.Tool, arguments.Json.ToArray(), TraceOf(cells)) : arguments.Json;

        // A workflow method can read its headers, so they must stay the same for its replay. The planner labels its messages instead.
        var passesLabels = cells.Method is null && writes.PassesLabels;
        return new Dispatch(attempt, turn.Placement.Epoch, slot.Epoch, 0, task.Tool, json, task.Timeout)
        {
            TaskName = task.Id,
            RunsAtMostOnce = task.AtMostOnce,
            HasPrivateHttp = task.Tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost
                && cells.Submitter?.Grants.MayUse(Grants.PrivateHttp) == true,
            Call = key == attempt.IdempotencyKey && arguments.SecretMark == ""
                ? null
                : new(key, arguments.SecretMark, cells.Submission!.Namespace),
            Preemptible = isPreemptible ? task.Scheduling.Priority : null,
            ForWorker = task.Need.IsForWorker ? WorkerOptionsOf(cells, task, attempt, slot, passesLabels) : null,
        };
    }

    private static WorkerTerms WorkerOptionsOf(
        WorkflowCells cells, TaskDefinition task, AttemptId attempt, SlotSource slot, bool passesLabels)
    {
        var checkpoint = CheckpointOf(cells, task, attempt);
        var trace = TraceOf(cells);

        // A step's worker must know that the run has sensitive values, even if only a journal or another handler says so.
        var isStep = cells.Lineage is not null || cells.Definition!.Kind == WorkflowKind.Graph;
        var headers = isStep ? StepHeaders.WithSensitive(cells.Headers, RunMasks.PathsOf(cells)) : cells.Headers;
        return new WorkerTerms(slot.Group, task.Need.Capabilities, cells.Submission!.Namespace, trace, checkpoint?.Json ?? default)
        {
            Headers = passesLabels ? InheritedLabels.AddTo(headers, cells) : headers,
            CountedAttempt = cells.CountFailures(task.Index, attempt.Generation) + 1,
            MaxAttempts = task.Retry.MaxAttempts,
            HasJobDefaults = task.Scheduling.UsesHandlerSettings,
            IsRecurringJob = WorkerTerms.IsRecurring(cells, task),
            Job = AssignedJob.Of(cells, task, slot.Executor),
        };
    }

    /// <summary>Returns the submitter's trace context, or an empty string if there is none.</summary>
    public static string TraceOf(WorkflowCells cells) =>
        cells.Root?.Find(CellKind.Trace, default) is { } cell ? Encoding.UTF8.GetString(cell.Payload.Span) : "";

    // A manual retry that keeps the idempotency key resumes from the failed attempt's checkpoint.
    public static TaskCheckpoint? CheckpointOf(WorkflowCells cells, TaskDefinition task, AttemptId attempt)
    {
        if (!cells.MayHave(CellKind.TaskCheckpoint)) return null;
        var firstGeneration = Math.Max(Generations.KeyGenerationOf(cells, task.Index, attempt.Generation),
            Generations.FirstCountedGeneration(cells, task, attempt.Generation));
        // This iterates over cells instead of generations, because the range can span billions of generations.
        return cells.LatestSubkeysOf(CellKind.TaskCheckpoint, task.Index).Select(static key => (int)key.B)
            .Where(generation => generation == attempt.Generation || (generation >= firstGeneration && generation < attempt.Generation))
            .Select(generation => TaskCheckpoint.Of(cells, attempt with { Generation = generation }))
            .FirstOrDefault(checkpoint => checkpoint is not null);
    }
}
