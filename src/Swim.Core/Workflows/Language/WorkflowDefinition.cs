using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>
/// A validated workflow: what runs, after what, with what. Immutable for a run and addressed by its canonical bytes.
/// Built only by the reader of this folder, which guarantees that ids are unique, dependencies exist and no cycle is there.
/// </summary>
/// <param name="Name">Shown to people; not an identity.</param>
/// <param name="Tasks">In the document's order; a task's place here is its index.</param>
/// <param name="TopologicalOrder">All task indexes, each after all of its dependencies.</param>
/// <param name="Layers">Length of the longest chain of dependencies.</param>
/// <param name="Output">What the run answers: a JSON value that may hold <c>$OUTPUT[...]</c> references; null when the document names none.</param>
public sealed record WorkflowDefinition(
    string Name,
    IReadOnlyList<TaskDefinition> Tasks,
    IReadOnlyList<int> TopologicalOrder,
    int Layers,
    JsonNode? Output)
{
    private Dictionary<string, TaskDefinition>? _byId;
    private Dictionary<string, TaskDefinition>? _stageOf;

    /// <summary>The <see cref="LanguageLevel"/> that a node must understand to run it.</summary>
    public int Level { get; init; }

    /// <summary>
    /// A level that all members must understand for its expressions to have values; else 0. It is no part of the canonical bytes, so the
    /// ID is the same in every version. Known only for a document that was just submitted.
    /// </summary>
    public int MembersLevel { get; init; }

    /// <summary>True when the document has an <c>output</c> member, which may be null.</summary>
    public bool HasOutput { get; init; }

    /// <summary>What a task's attempt needs before it may begin; default <see cref="WorkflowConsistency.Any"/>.</summary>
    public WorkflowConsistency Consistency { get; init; }

    /// <summary>How long the run is kept after its end; null where the document leaves it to the nodes.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>How many of its tasks may run at once; 0 for any number.</summary>
    public int MaxConcurrency { get; init; }

    /// <summary>What happens to a task that was given a result which, after a split, another one displaces.</summary>
    public WinnerChangePolicy OnWinnerChange { get; init; }

    /// <summary>How long it may take as a whole; null for any time.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>To find it by; see <see cref="RunLabels"/>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The settings of a child; null for a workflow that is submitted.</summary>
    public TaskGroup? Group { get; init; }

    /// <summary>True for a workflow that uses <c>compensate</c>, and for its children but those that clean up.</summary>
    public bool IsInSaga { get; init; }

    /// <summary>Set by the reader. A copy that adds or removes tasks must set it and <see cref="IsDelayed"/> again.</summary>
    internal WorkflowKind Kind { get; init; }

    /// <summary>True if the task at <see cref="Jobs.Wait"/> only delays the job or method, and doesn't count as work.</summary>
    internal bool IsDelayed { get; init; }

    /// <summary>
    /// The definition that this one equals but for its labels and one concurrency key, or null. What is derived is kept only there.
    /// </summary>
    internal WorkflowDefinition? Shared { get; init; }

    /// <summary>Its tasks and those of all bodies and compensations in it, each once.</summary>
    public IEnumerable<TaskDefinition> AllTasks => Tasks.SelectMany(static task => (task.Flow.Body, task.Compensation) switch
    {
        ({ } body, { } undo) => body.AllTasks.Concat(undo.AllTasks).Prepend(task),
        var (body, undo) => (body ?? undo)?.AllTasks.Prepend(task) ?? [task],
    });

    /// <summary>True where something in it has a compensation, or is a saga of its own.</summary>
    internal bool Compensates =>
        AllTasks.Any(static task => task.Compensation is not null || task.Flow.Body?.Group!.Kind == GroupKind.Saga);

    /// <summary>The body that <see cref="Tasks"/> repeats for each element; null where nothing is repeated.</summary>
    internal WorkflowDefinition? Template { get; init; }

    /// <summary>How many tasks make an element.</summary>
    internal int Width => Template?.Tasks.Count ?? 1;

    /// <summary>
    /// The events that its tree waits for. Null where that is not known: a name is made at run time, or a handler may return a workflow.
    /// </summary>
    internal SortedSet<string>? EventNames => Shared is not null
        ? Shared.EventNames
        : (field ??= new(AllTasks.Select(EventOf).OfType<string>(), StringComparer.Ordinal)).Contains("") ? null : field;

    /// <summary>The secrets that it names, each as its reference.</summary>
    internal HashSet<string> Secrets => field ??= Shared?.Secrets ??
    [
        .. AllTasks.SelectMany(static task => ValueTemplate.ReferencesIn(task.Arguments))
            .Where(static reference => reference.Task is [Variables.Secret, ..]).Select(static secret => secret.Write(anyScript: true)),
    ];

    /// <summary>The stage that has a task of that name, or null.</summary>
    internal TaskDefinition? StageOf(string id) => Shared is not null
        ? Shared.StageOf(id)
        : (_stageOf ??= Tasks.Where(static task => task.Flow.Body?.Group!.Kind == GroupKind.Stage)
        .SelectMany(static stage => stage.Flow.Body!.Tasks.Select(task => (task.Id, stage))).ToDictionary()).GetValueOrDefault(id);

    /// <summary>The indexes of the tasks that are no steps of their own. The elements of a loop are not looked into.</summary>
    internal IReadOnlyList<int> Added =>
        field ??= Shared?.Added ?? (Template is null ? AddedTasks.Among(Tasks, static task => (task.Id, task.Tool)) : []);

    /// <summary>All its runs share these.</summary>
    internal Dependents Dependents => field ??= Shared?.Dependents ?? new(this);

    /// <summary>The parameters of the last task, which is the handler of a job or step.</summary>
    internal JobParameters Parameters => field ??= Shared?.Parameters ?? new(Tasks[^1]);

    /// <summary>The ID of a task as the document has it.</summary>
    internal string WrittenIdOf(int task) => (Template?.Tasks[task % Width] ?? Tasks[task]).Id;

    /// <summary>The task of that name, or null.</summary>
    public TaskDefinition? Find(string id)
    {
        if (Shared is not null) return Shared.Find(id) is { } found ? Tasks[found.Index] : null;
        return (_byId ??= Tasks.ToDictionary(static task => task.Id, StringComparer.Ordinal)).GetValueOrDefault(id);
    }

    private static string? EventOf(TaskDefinition task) => task.Need.IsForWorker ? ""
        : task.Tool != ControlTools.Wait || task.Arguments["event"] is not { } written ? null
        : ValueTemplate.TextOf(written) is var name && ValueTemplate.IsIn(name) ? "" : name;
}

/// <summary>A job or a workflow method has one task that an executor runs, which may follow a delay. All else is a graph.</summary>
internal enum WorkflowKind : byte
{
    Graph,
    Job,
    Method,
}

/// <summary>What happens to a task that was given a result which no longer is the winner.</summary>
public enum WinnerChangePolicy : byte
{
    /// <summary>Its own result stays valid; it is flagged and reported.</summary>
    Accept = 0,

    /// <summary>It runs again in a new generation, and so does in turn whoever was given its result, where that changes.</summary>
    Rerun = 1,

    /// <summary>It ends as FAILED with WINNER_CHANGED.</summary>
    Fail = 2,
}

/// <summary>What an attempt needs before it may begin.</summary>
public enum WorkflowConsistency : byte
{
    /// <summary>The disk of whoever plans: each side of a split goes on, and one result stands after it.</summary>
    Any = 0,

    /// <summary>Most home owners of the workflow: no two attempts of a task run at once; the smaller side of a split waits.</summary>
    Majority = 1,
}

/// <summary>One task of a workflow.</summary>
/// <param name="Index">Its place in <see cref="WorkflowDefinition.Tasks"/>.</param>
/// <param name="Id">Its name within the workflow.</param>
/// <param name="Need">What runs, and what it takes.</param>
/// <param name="Arguments">A JSON object that may hold <c>$OUTPUT[...]</c> references.</param>
/// <param name="DependsOn">Indexes of the tasks it waits for: the named ones and those its arguments refer to; ascending.</param>
/// <param name="Retry">What happens after a reported failure.</param>
/// <param name="Timeout">How long one attempt may run on its executor; default 30 s. Zero leaves it to the handler.</param>
/// <param name="AtMostOnce">True: an attempt lost with its executor makes the task FAILED instead of running again.</param>
public sealed record TaskDefinition(
    int Index,
    string Id,
    TaskNeed Need,
    JsonObject Arguments,
    IReadOnlyList<int> DependsOn,
    RetryPolicy Retry,
    TimeSpan Timeout,
    bool AtMostOnce)
{
    /// <summary>Indexes of the tasks whose outputs its arguments refer to; ascending, a part of <see cref="DependsOn"/>.</summary>
    public IReadOnlyList<int> Inputs { get; init; } = [];

    /// <summary>True: a success of an attempt that another has taken the place of is refused by whoever knows of that other.</summary>
    public bool StrictFencing { get; init; }

    /// <summary>True for a workflow method, whose attempts are the decisions of its journal.</summary>
    internal bool IsReplayed { get; init; }

    /// <summary>When and where it gets its slot.</summary>
    public Scheduling Scheduling { get; init; } = Scheduling.Default;

    /// <summary>What runs: <c>pool:name</c>.</summary>
    public string Tool => Need.Tool;

    /// <summary>When it starts, whether it repeats, and what it runs as a child.</summary>
    public TaskFlow Flow { get; init; } = TaskFlow.Default;

    /// <summary>The body of the child that undoes its effect; null for none.</summary>
    public WorkflowDefinition? Compensation { get; init; }

    /// <summary>True if it runs a workflow method or a child, and so has no attempts that do its work.</summary>
    internal bool RunsWorkflow => IsReplayed || Flow.Body is not null;

    /// <summary>True if each of its attempts may have an effect that can be undone.</summary>
    internal bool HasUndoableAttempts => Compensation is not null && !RunsWorkflow;

    /// <summary>True where the planner ends it itself.</summary>
    public bool IsControl => ControlTools.Has(Tool);

    /// <summary>True for a plain delay that starts with its workflow.</summary>
    internal bool IsInitialDelay => this is { Tool: ControlTools.Wait, DependsOn: [], Flow: { Until: null, Section: Section.Tasks } }
        && !Arguments.ContainsKey("event");

    /// <summary>True where it starts because another task failed.</summary>
    internal bool FollowsFailure => Flow.Rule == StartRule.AnyFailed || Flow.Section == Section.OnFailure;

    /// <summary>True where a claim records what it was decided on.</summary>
    internal bool RecordsInputs => Inputs.Count > 0 || FollowsFailure;
}
