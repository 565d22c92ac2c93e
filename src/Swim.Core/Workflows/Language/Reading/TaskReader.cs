using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// The settings that a document specifies for all its tasks: <c>error_handling</c>, the workflow's scheduling fields, and the fields of
/// <c>defaults</c>.
/// </summary>
internal sealed record TaskDefaults(RetryDraft Retry, SchedulingSettings Scheduling, ObjectFields? Fields);

/// <summary>
/// Reads one element of a document's <c>tasks</c> list into a <c>TaskDraft</c>, and delegates to the readers for loops, tools, waits and so
/// on. Errors are reported to the context, and the draft is used only if there are none.
/// </summary>
internal sealed class TaskReader(ReadingContext context, TaskDefaults defaults)
{
    /// <summary>The fields that control how a tool's attempts run. These are also the fields that <c>defaults</c> may contain.</summary>
    public static readonly string[] Settings =
    [
        "retry", "timeout_ms", "at_most_once", "strict_fencing", .. SchedulingReader.Fields, "concurrency", "rate", "capabilities",
        "circuit_breaker", "use_handler_settings",
    ];

    public static readonly string[] Fields =
    [
        "id", "tool", "arguments", "depends_on", .. Settings, "when", "run_if", "until", "every", "max_rounds", "wait_for", "tasks", "run",
        "input", "output", .. GroupReader.Loops, .. GroupReader.Fields, "compensate", "rollback", "replay",
    ];

    private static readonly string[] ActionFields = ["tool", "tasks", "run", "wait_for"];

    private readonly GroupReader _groups = new(context, defaults);

    public TaskDraft? Read(LocatedNode location) =>
        ObjectFields.Of(context, location, "A task", Fields) is { } fields ? Read(fields, ReadId(context, fields)) : null;

    public static string? ReadId(ReadingContext context, ObjectFields fields)
    {
        if (!fields.Has("id")) context.Invalid(fields.Location, $"This task has no 'id': give it one of {TaskId.Rule}.");
        if (fields.Text("id") is not { } id) return null;
        if (TaskId.IsValid(id)) return id;
        context.Invalid(fields.LocationOf("id"), $"'{DocumentPath.Shorten(id)}' cannot be a task id: use {TaskId.Rule}.");
        return null;
    }

    /// <summary>
    /// Validates <c>defaults</c> by reading them as the settings of a dummy task, so that errors are found even if no task uses them.
    /// </summary>
    public static void CheckDefaults(ReadingContext context, TaskDefaults defaults)
    {
        if (defaults.Fields is not { Location: var location }) return;
        var scratchContext = new ReadingContext(context.Options) { Known = context.Known };
        var fields = ObjectFields.Of(scratchContext, location, "defaults", Settings)!;
        var reader = new TaskReader(scratchContext, defaults);
        scratchContext.WithScope(
            Scope.Item | Scope.Error, () => reader.ReadSettings(CreateBlankDraft(null, fields, "", []), "", fields, []));
        // Errors for the object as a whole are about combinations of fields, which can be judged only for a real task.
        foreach (var error in scratchContext.Errors.Where(error => error.Path != location.Path))
            context.Report(error);
    }

    /// <summary>
    /// Creates a draft without arguments and with default settings. That is complete for a control task, which the engine runs itself. For
    /// an ordinary tool, the caller fills in the rest. The draft keeps the list <paramref name="dependencies"/>, so later additions apply
    /// too.
    /// </summary>
    public static TaskDraft CreateBlankDraft(string? id, ObjectFields fields, string tool, List<TaskDependency> dependencies) => new(
        id, fields.Location, fields.LocationOf("id"), new TaskNeed(tool), [], dependencies, WorkflowDefaults.NoRetry,
        WorkflowDefaults.Timeout, AtMostOnce: false, StrictFencing: false);

    /// <summary>Reads a task that may have only a tool and its settings, such as a compensation.</summary>
    public TaskDraft ReadTool(string id, ObjectFields fields)
    {
        var dependencies = new List<TaskDependency>();
        return ReadTool(CreateBlankDraft(id, fields, "", dependencies), fields, dependencies);
    }

    private TaskDraft Read(ObjectFields fields, string? id)
    {
        var dependencies = new List<TaskDependency>();
        var (action, loop) = (fields.OneOf(ActionFields), fields.OneOf(GroupReader.Loops));

        // The tool starts as `flow:run`, which is correct for loops, groups and `run`. Reading a tool or a wait replaces it.
        var draft =
            CreateBlankDraft(id, fields, ControlTools.Run, dependencies) with { IsReplayed = MethodReader.ReadReplay(context, fields) };
        if (loop is null) fields.Reject(["rollback"], "goes with a loop. A workflow rolls back by itself if a task has 'compensate'.");
        if (loop is not null && action != "tasks")
        {
            // The task has no 'tasks' list, so the task itself is the loop's body. `Split` moves the loop's fields out of `inner`, which
            // keeps only the fields of the body.
            var inner = fields;
            fields = inner.Split(GroupReader.FieldsOfLoop(inner, loop));
            draft = _groups.Read(draft, fields, dependencies, () => Read(inner, id));
        }
        else draft = ReadAction(draft, action, fields, dependencies);

        return draft with { Flow = new FlowReader(context, fields, dependencies).Read(draft) };
    }

    private TaskDraft ReadAction(TaskDraft draft, string? action, ObjectFields fields, List<TaskDependency> dependencies)
    {
        // In the stored form, a task that runs a child workflow has that child in `$body`. Such a task can have a compensation only if a
        // workflow method started it, which is why `MethodReader` decides.
        var runsWorkflow = action == "run" || fields.Has("$body");
        if (runsWorkflow && MethodReader.MayCompensateWorkflow(context) && fields.TryGet("compensate", out var compensation))
            draft = draft with { Compensation = new CompensationReader(context).Read(draft, compensation, dependencies) };
        if (context.Options.IsStored && fields.Text("tool") is ControlTools.Run or ControlTools.Wait)
            return ReadStored(draft, fields, dependencies);
        RejectMisplacedFields(action, fields);
        return action switch
        {
            "tasks" => _groups.Read(draft, fields, dependencies),
            "run" => new RunReader(context, defaults).Read(draft, fields, dependencies),
            "wait_for" => draft with { Need = new TaskNeed(ControlTools.Wait), Arguments = WaitReader.Read(context, fields, dependencies) },
            _ => ReadTool(draft, fields, dependencies),
        };
    }

    // Reports the fields that don't apply to the task's action (`tool`, `tasks`, `run` or `wait_for`, or null if it has none). Each message
    // follows the field's name. The second argument of a `Wording` is the field to suggest instead.
    private void RejectMisplacedFields(string? action, ObjectFields fields)
    {
        if (action != "run") fields.Reject(["input"], new Wording("goes with 'run'.", "arguments"));
        if (action is "run" or "wait_for") fields.Reject(["output"], "goes with 'tasks', or with a loop: remove it.");

        // Groups, child workflows, waits and `flow:fail` have no attempts on an executor, so they take no settings for attempts.
        if (action is not (null or "tool") || fields.LocationOf("tool").Node.Value == ControlTools.Fail)
        {
            fields.Reject(Settings, "is for tasks that run in a slot: move it to those, or to 'defaults'.");
            if (action != "run" || !MethodReader.MayCompensateWorkflow(context))
                fields.Reject(["compensate"], "undoes what a tool did: move it to the tasks that have the effects.");
        }

        if (action is not (null or "tool")) fields.Reject(["arguments"], "goes with 'tool'; 'run' takes 'input'.");
        if (action == "tasks") return;
        if (action == "wait_for") fields.Reject(["timeout"], "of a wait stands inside: write wait_for: { event: name, timeout: 1d }.");
        else if (action != "run" && fields.Has("until"))
            fields.Reject(["timeout"], "does not limit 'until': set 'max_rounds', or put the task in a group ('tasks') with this timeout.");
        else if (action != "run")
            fields.Reject(["timeout"], new Wording("limits a workflow or a group, not an attempt.", "timeout_ms"));
        fields.Reject(["max_concurrency"], new Wording("goes with 'foreach', 'matrix', 'replicas' or 'tasks'.", "concurrency"));
        fields.Reject(
            ["complete", "aggregate", "fallback"], "goes with 'foreach', 'matrix', 'replicas' or 'tasks': add one, or remove it.");
    }

    /// <summary>Reads a control task in its stored form, in which <c>run</c>, loops and waits have already been compiled.</summary>
    private TaskDraft ReadStored(TaskDraft draft, ObjectFields fields, List<TaskDependency> dependencies)
    {
        var arguments = fields.TryGet("arguments", out var field)
            ? ReferenceScanner.Read(context, field, dependencies) as JsonObject
            : null;
        draft = draft with { Need = new TaskNeed(fields.Text("tool")!), Arguments = arguments ?? [] };
        if (draft.Need.Tool == ControlTools.Wait) return draft;
        return draft with { Flow = new TaskFlow { Body = WorkflowReader.ReadWorkflow(context, fields.LocationOf("$body"), dependencies) } };
    }

    private TaskDraft ReadTool(TaskDraft draft, ObjectFields fields, List<TaskDependency> dependencies)
    {
        var (tool, arguments) = new ToolReader(context).Read(fields, dependencies);
        if (tool == ControlTools.Fail) return draft with { Need = new TaskNeed(tool), Arguments = arguments };
        if (fields.TryGet("compensate", out var compensation))
            draft = draft with { Compensation = new CompensationReader(context).Read(draft, compensation, dependencies) };
        fields.ApplyDefaults(defaults.Fields);
        return ReadSettings(draft with { Arguments = arguments }, tool, fields, dependencies);
    }

    private TaskDraft ReadSettings(TaskDraft draft, string tool, ObjectFields fields, List<TaskDependency> dependencies)
    {
        var need = new TaskNeed(tool, fields.Capabilities("capabilities") ?? "");
        if (need.Capabilities.Length > 0) context.RequireFormat(DocumentFormat.SchedulingSettings);
        draft = draft with
        {
            Need = need,
            Retry = ReadRetry(fields, need),
            Timeout = fields.Milliseconds("timeout_ms", 1, WorkflowLimits.TimeoutMax) ?? WorkflowDefaults.TimeoutOf(need),
            AtMostOnce = fields.Boolean("at_most_once") ?? false,
            StrictFencing = fields.Boolean("strict_fencing") ?? false,
        };
        return draft with { Scheduling = new SchedulingReader(context, dependencies).ReadForTask(fields, defaults.Scheduling, draft) };
    }

    private RetryPolicy ReadRetry(ObjectFields fields, TaskNeed need)
    {
        // For a worker's tool, 0 attempts means that the handler's own setting applies.
        var inherited = need.IsForWorker ? defaults.Retry with { MaxAttempts = defaults.Retry.MaxAttempts ?? 0 } : defaults.Retry;
        return fields.TryGet("retry", out var field)
            ? RetryReader.ReadRetry(context, field, inherited)
            : default(RetryDraft).WithDefaults(inherited);
    }
}
