using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Simulation.Flows;

/// <summary>
/// The oracle: where the tasks of a run stand by docs/reference/documents.md, on one node at one moment. Of the cells it takes the written
/// statuses, results and stops. It works out all else from the generated document, without the core's derivation.
/// </summary>
internal sealed class FlowState(FlowRun run, WorkflowCells cells)
{
    private readonly Dictionary<int, FlowEnd> _ends = [];

    public FlowRun Run => run;

    public WorkflowCells Cells => cells;

    public bool IsOpen => run.Tasks.Any(task => this[task].IsOpen);

    public bool IsCutShort => cells.Cause is not (StopCause.None or StopCause.NotNeeded)
        && run.Tasks.Any(task => this[task].State == TaskState.Cancelled);

    public IEnumerable<int> Main => run.Tasks.Where(task => run[task].Section == 0);

    /// <summary>Of a run that is not stopped: when its timeout passes. A retry after its end starts it anew.</summary>
    public long? DeadlineMs => (cells.EnteredPhase?.Timestamp ?? cells.Created).PhysicalMs + run.Body.TimeoutMs;

    public FlowState? Parent => run.Parent is { } parent && cells.FindRelative(parent.Id) is { } held ? new FlowState(parent, held) : null;

    public WorkflowState Outcome => IsCutShort ? (cells.Cause == StopCause.Timeout ? WorkflowState.Failed : WorkflowState.Cancelled)
        : !run.Tasks.Any(task => this[task].IsFailure) ? WorkflowState.Succeeded
        : Main.Any(task => this[task].IsSuccess) ? WorkflowState.Partial
        : WorkflowState.Failed;

    public FlowEnd this[int task] => _ends.GetValueOrDefault(task) ?? (_ends[task] = Derive(task));

    public bool Stops(int task) => cells.Cause != StopCause.None && run[task].Section == 0;

    public bool HasStarted(int task) => cells.StatusOf(task) is { State: not TaskState.Pending };

    /// <summary>Names the effect of a generation. After a retry by hand it may be that of an earlier one.</summary>
    public string EffectOf(int task, int generation) =>
        RetriesOf(task).Where(retry => retry.B == (ulong)generation).Min(static retry => (int?)(retry.C >> 32)) is { } key
        && key < generation
            ? EffectOf(task, key)
            : run.EffectOf(task, generation);

    /// <summary>Its results, but for those that somebody has set aside with a retry.</summary>
    public IEnumerable<ResultValue> WantedResults(int task) =>
        cells.ResultsOf(task).Select(RunPayloads.Result).Where(result => RetriesOf(task).All(retry => (uint)retry.C <= result.Generation));

    /// <summary>Why its rule does not let the task start: it waits, or is skipped. Null where it does.</summary>
    public FlowEnd? Hindrance(int task) =>
        ByPlace(task) ?? ByRule(task) ?? (run.NamedBy(task).Any(other => this[other].IsOpen) ? FlowEnd.Open : null);

    /// <summary>What the task sees of those that it names.</summary>
    public string GivenTo(int task) => string.Join(", ", run.NamedBy(task).Select(other => this[other].Seen));

    public FlowScope ScopeOf(int task, int generation) => ScopeOf(task / run.Width, run.NamedBy(task)) with
    {
        Round = run[task].Until is null ? run.Around.Round
            : Enumerable.Range(0, generation + 1).Count(one => RetriesOf(task).All(retry => retry.B != (ulong)one)),
        FailedTask = run[task].Section == 0 ? "" : FirstFailed(),
    };

    public FlowScope ScopeOf(int element, IEnumerable<int> seen) => seen.Aggregate(
        run.Body.Kind is "foreach" or "matrix" ? run.Around with { Item = run.Items[element], Index = element } : run.Around,
        (scope, task) => scope.With(run[task].Id, this[task]), scope => scope with { InStages = InStages().ToDictionary() });

    public string NameOf(int task) => $"{run[task].Id} (task {task} of {run.Id})";

    private IEnumerable<Subkey> RetriesOf(int task) => cells.OfTask(CellKind.Reopened, task).Select(static cell => cell.Key.Subkey);

    private IEnumerable<(string Task, JsonNode? Output)> InStages() => (Parent?.InStages() ?? []).Concat(
        from stage in run.Tasks
        let child = run[stage].Body?.Kind == "stage" ? cells.ChildOf(stage) : null
        where child is not null
        from inner in run[stage].Body!.Tasks.Index()
        select (inner.Item.Id, child.ResultOf(inner.Index) is { } json ? JsonNode.Parse(json.Span) : null));

    private string FirstFailed() => Main.Where(task => this[task].State is TaskState.Failed or TaskState.Cancelled)
        .OrderBy(task => cells.StatusOf(task)!.Timestamp).Select(task => run[task].Id).FirstOrDefault("");

    private FlowEnd Derive(int task) => cells.StatusOf(task) switch
    {
        { State: TaskState.Succeeded } => cells.ResultOf(task) is { } json ? FlowEnd.Success(JsonNode.Parse(json.Span)) : FlowEnd.Open,
        { State: TaskState.Cancelled, Detail.Failure.Code: "NOT_NEEDED" } => FlowEnd.NotNeeded,
        { State: TaskState.Failed or TaskState.Cancelled } status => new FlowEnd(status.State, status.Detail.Failure.Code),
        _ when HasStarted(task) => (NeedsSuccesses(task) ? Hindrance(task) : null) ?? FlowEnd.Open,
        var status => Hindrance(task)
            ?? (run[task].When?.Holds(ScopeOf(task, status?.Generation ?? 0)) == false ? FlowEnd.Passed : FlowEnd.Open),
    };

    // The first claim settles the rule. But a task with the default rule makes no more attempts or rounds once a dependency has failed.
    private bool NeedsSuccesses(int task) => run[task] is { RunIf: null, Section: 0 } && !run.Body.IsSequential
        && cells.StatusOf(task) is { State: TaskState.RetryWait } or { Detail.Executor.Value: not 0 };

    private FlowEnd? ByPlace(int task)
    {
        var earlier = run.Before(task).Where(other => run.Body.IsSequential ? other == task - 1 : run[other].Section < run[task].Section);
        var ends = earlier.Select(other => this[other]).ToList();
        if (ends.Exists(static end => end.IsOpen)) return FlowEnd.Open;
        var hasFailure = ends.Exists(static end => end.IsFailure);
        if (run.Body is { IsSequential: true, OnPartialFailure: null } && hasFailure) return FlowEnd.AfterFailure;
        return run[task].Section == 1 && !(hasFailure && cells.Cause is StopCause.None or StopCause.Timeout) ? FlowEnd.Passed : null;
    }

    private FlowEnd? ByRule(int task)
    {
        var ends = run.Before(task).Where(other => run[task].IsDependentOn(run[other])).Select(other => this[other]).ToList();
        var (successes, hasFailure) = (ends.Count(static end => end.IsSuccess), ends.Exists(static end => end.IsFailure));
        var haveEnded = !ends.Exists(static end => end.IsOpen);
        var starts = run[task].RunIf switch
        {
            null => successes == ends.Count,
            "none_failed" => haveEnded && !hasFailure,
            "all_done" => haveEnded,
            "any_succeeded" => successes >= 1,
            "at_least" => successes >= 2,
            _ => hasFailure,
        };
        if (starts) return null;
        if (hasFailure && (haveEnded || run[task].RunIf is null or "none_failed")) return FlowEnd.AfterFailure;
        return haveEnded ? FlowEnd.Passed : FlowEnd.Open;
    }
}
