using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// A validated workflow: its tasks, their dependencies and its settings. A definition is immutable, and is identified by its canonical
/// form. <c>WorkflowReader</c> creates it, and guarantees that task IDs are unique, that all dependencies exist, and that there is no
/// cycle.
/// </summary>
/// <param name="Name">The display name, which doesn't identify the workflow.</param>
/// <param name="Tasks">The tasks in document order. A task's position in this list is its index.</param>
/// <param name="TopologicalOrder">All task indexes, each after all of its dependencies.</param>
/// <param name="Layers">The length of the longest chain of dependencies.</param>
/// <param name="Output">
/// The workflow's result, as a JSON value that may contain <c>$OUTPUT[...]</c> references. It is null if the document defines none.
/// </param>
internal sealed record WorkflowDefinition(
    string Name,
    IReadOnlyList<TaskDefinition> Tasks,
    IReadOnlyList<int> TopologicalOrder,
    int Layers,
    JsonNode? Output)
{
    private Dictionary<string, TaskDefinition>? _taskById;
    private Dictionary<string, TaskDefinition>? _stageByTaskId;

    /// <summary>The <c>DocumentFormat</c> that the workflow needs, which is stored as <c>$level</c>.</summary>
    public int Level { get; init; }

    /// <summary>True if the document has an <c>output</c> field, even one whose value is null.</summary>
    public bool HasOutput { get; init; }

    /// <summary>The agreement that an attempt needs before it starts. The default is <see cref="WorkflowConsistency.Any"/>.</summary>
    public WorkflowConsistency Consistency { get; init; }

    /// <summary>How long the run is kept after it finishes, or null to use the nodes' setting.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>The number of tasks that may run at once, or 0 for no limit.</summary>
    public int MaxConcurrency { get; init; }

    /// <summary>What happens to a task that received a result that is replaced after a partition heals.</summary>
    public WinnerChangePolicy OnWinnerChange { get; init; }

    /// <summary>The time limit for the whole workflow, or null for none.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The labels by which users can search for the workflow. See <see cref="RunLabels"/>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The settings of a child workflow, or null for a top-level workflow.</summary>
    public TaskGroup? Group { get; init; }

    /// <summary>
    /// True if the workflow is part of a saga, whose tasks are compensated together after a failure. That applies to a workflow that uses
    /// <c>compensate</c> or is a workflow method, and to its children other than those that clean up.
    /// </summary>
    public bool IsInSaga { get; init; }

    /// <summary>
    /// The kind of workflow, which the reader sets. A copy that adds or removes tasks must set this property and <see cref="IsDelayed"/>
    /// again.
    /// </summary>
    internal WorkflowKind Kind { get; init; }

    /// <summary>
    /// True if the task at <see cref="JobConventions.WaitIndex"/> only delays the job or method, and doesn't count as work.
    /// </summary>
    internal bool IsDelayed { get; init; }

    /// <summary>
    /// The definition that this one was copied from, which differs only in its labels, one concurrency key and a job's own settings. It is
    /// null if this definition isn't such a copy. To save memory, derived data such as indexes is computed only in the shared definition.
    /// </summary>
    internal WorkflowDefinition? Shared { get; init; }

    /// <summary>Enumerates the tasks, including those in all nested bodies and compensations.</summary>
    public IEnumerable<TaskDefinition> AllTasks => Tasks.SelectMany(static task => (task.Flow.Body, task.Compensation) switch
    {
        ({ } body, { } compensation) => body.AllTasks.Concat(compensation.AllTasks).Prepend(task),
        var (body, compensation) => (body ?? compensation)?.AllTasks.Prepend(task) ?? [task],
    });

    /// <summary>True if any nested task has a compensation, or runs a child that is a separate saga.</summary>
    internal bool HasCompensation =>
        AllTasks.Any(static task => task.Compensation is not null || task.Flow.Body?.Group!.Kind == GroupKind.Saga);

    /// <summary>
    /// For the child workflow of a loop, the body that <see cref="Tasks"/> repeats for each element. It is null otherwise.
    /// </summary>
    internal WorkflowDefinition? Template { get; init; }

    /// <summary>The number of tasks in each element of a loop.</summary>
    internal int TasksPerElement => Template?.Tasks.Count ?? 1;

    /// <summary>The waits of the workflow and its nested bodies, by their event.</summary>
    internal EventWaitIndex EventWaits => field ??= Shared?.EventWaits ?? new(Template ?? this);

    /// <summary>The secrets that the tasks use, each in the form <c>$SECRET[name]</c>.</summary>
    internal HashSet<string> Secrets => field ??= Shared?.Secrets ??
    [
        .. AllTasks.SelectMany(static task => ValueTemplate.ReferencesIn(task.Arguments))
            .Where(static reference => reference.Task is [Variables.SecretPrefix, ..])
            .Select(static secret => secret.Write(anyScript: true)),
    ];

    /// <summary>Returns the stage that contains a task with this ID, or null.</summary>
    internal TaskDefinition? StageOf(string id) => Shared is not null
        ? Shared.StageOf(id)
        : (_stageByTaskId ??= Tasks.Where(static task => task.Flow.Body?.Group!.Kind == GroupKind.Stage)
        .SelectMany(static stage => stage.Flow.Body!.Tasks.Select(task => (task.Id, stage))).ToDictionary()).GetValueOrDefault(id);

    /// <summary>The indexes of the helper tasks that the C# client added. The elements of a loop aren't examined.</summary>
    internal IReadOnlyList<int> Added =>
        field ??= Shared?.Added ?? (Template is null ? AddedTasks.FindIndexes(Tasks, static task => (task.Id, task.Tool)) : []);

    /// <summary>The reverse dependency graph, which all runs of this definition share.</summary>
    internal DependentsIndex Dependents => field ??= Shared?.Dependents ?? new(this);

    /// <summary>The parameters of the last task, which is the handler of a job or step.</summary>
    internal JobParameters Parameters => field ??= Shared?.Parameters ?? new(Tasks[^1]);

    /// <summary>The ID of the task whose whole result is the workflow's output. It is empty if the output is anything else.</summary>
    internal string OutputTaskId => field ??= Shared?.OutputTaskId ?? (Output is JsonValue output && output.TryGetValue(out string? text)
        && ValueTemplate.Parse(text, out _)?.Whole is { IsInput: false, Steps.Count: 0, Task: { } id } ? id : "");

    /// <summary>Returns a task's ID as it appears in the document, without the index of a loop element.</summary>
    internal string WrittenIdOf(int task) => (Template?.Tasks[task % TasksPerElement] ?? Tasks[task]).Id;

    /// <summary>Returns the task with this ID, or null.</summary>
    public TaskDefinition? Find(string id)
    {
        if (Shared is not null) return Shared.Find(id) is { } found ? Tasks[found.Index] : null;
        return (_taskById ??= Tasks.ToDictionary(static task => task.Id, StringComparer.Ordinal)).GetValueOrDefault(id);
    }
}

/// <summary>
/// Classifies a definition. A job has a single task that runs a tool, and a method has a single task that runs a workflow method (a
/// workflow written as C# code). In both, the task may follow a delay. Any other workflow is a graph.
/// </summary>
internal enum WorkflowKind : byte
{
    Graph,
    Job,
    Method,
}

/// <summary>What happens to a task that received another task's result, if a merge after a partition replaces that result.</summary>
internal enum WinnerChangePolicy : byte
{
    /// <summary>The task's own result stays valid, and is flagged and reported.</summary>
    Accept = 0,

    /// <summary>The task runs again. If its result changes, the tasks that received that result run again too.</summary>
    Rerun = 1,

    /// <summary>The task fails with WINNER_CHANGED.</summary>
    Fail = 2,
}

/// <summary>The agreement that an attempt needs before it starts, which determines the behavior in a network partition.</summary>
internal enum WorkflowConsistency : byte
{
    /// <summary>
    /// Only the planner, the node that schedules the workflow's tasks, must have stored the attempt. Both sides of a partition continue,
    /// and one result wins afterward.
    /// </summary>
    Any = 0,

    /// <summary>
    /// A majority of the workflow's home owners, the nodes assigned to store it, must agree. No two attempts of a task run at once, and the
    /// smaller side of a partition waits.
    /// </summary>
    Majority = 1,
}

/// <summary>One task of a workflow definition.</summary>
/// <param name="Index">The task's position in <see cref="WorkflowDefinition.Tasks"/>.</param>
/// <param name="Id">The task's name within the workflow.</param>
/// <param name="Need">The tool to run, and the capabilities that it requires.</param>
/// <param name="Arguments">A JSON object that may contain <c>$OUTPUT[...]</c> references.</param>
/// <param name="DependsOn">
/// The indexes of the tasks that this task waits for, in ascending order. They include both declared dependencies and tasks that the
/// arguments refer to.
/// </param>
/// <param name="Retry">The retry policy for failures that the tool reports.</param>
/// <param name="Timeout">The time limit for one attempt. The default is 30 seconds, and zero uses the handler's own setting.</param>
/// <param name="AtMostOnce">True to fail the task, instead of running it again, if an attempt is lost together with its executor.</param>
internal sealed record TaskDefinition(
    int Index,
    string Id,
    TaskNeed Need,
    JsonObject Arguments,
    IReadOnlyList<int> DependsOn,
    RetryPolicy Retry,
    TimeSpan Timeout,
    bool AtMostOnce)
{
    /// <summary>
    /// The indexes of the tasks whose outputs the arguments refer to, in ascending order. They are a subset of <see cref="DependsOn"/>.
    /// </summary>
    public IReadOnlyList<int> Inputs { get; init; } = [];

    /// <summary>True to reject an attempt's successful result if a newer attempt is known to have replaced it.</summary>
    public bool StrictFencing { get; init; }

    /// <summary>
    /// True if the tool is a workflow method, which is replayed from a journal. Each attempt resumes the method once, and adds one entry to
    /// that journal.
    /// </summary>
    internal bool IsReplayed { get; init; }

    /// <summary>The settings that determine when and where the task gets a slot.</summary>
    public SchedulingSettings Scheduling { get; init; } = SchedulingSettings.Default;

    /// <summary>The tool to run, as <c>pool:name</c>.</summary>
    public string Tool => Need.Tool;

    /// <summary>The task's control flow: when it starts, whether it repeats, and which child workflow it runs.</summary>
    public TaskFlow Flow { get; init; } = TaskFlow.Default;

    /// <summary>The body of the child workflow that compensates the task's effect, or null if there is none.</summary>
    public WorkflowDefinition? Compensation { get; init; }

    /// <summary>True if the task runs a workflow method or a child workflow, so that its own attempts don't do the work.</summary>
    internal bool RunsWorkflow => IsReplayed || Flow.Body is not null;

    /// <summary>True if each of the task's attempts may have an effect that can be compensated.</summary>
    internal bool HasUndoableAttempts => Compensation is not null && !RunsWorkflow;

    /// <summary>True for a control task, which the planner completes itself, without an executor.</summary>
    public bool IsControl => ControlTools.Has(Tool);

    /// <summary>True for a plain delay that starts together with its workflow.</summary>
    internal bool IsInitialDelay => this is { Tool: ControlTools.Wait, DependsOn: [], Flow: { Until: null, Section: Section.Tasks } }
        && !Arguments.ContainsKey("event");

    /// <summary>True if the task starts because another task failed.</summary>
    internal bool FollowsFailure => Flow.Rule == StartRule.AnyFailed || Flow.Section == Section.OnFailure;

    /// <summary>True if the planner records, with each attempt, the results or the failure on which it is based.</summary>
    internal bool RecordsInputs => Inputs.Count > 0 || FollowsFailure;
}
