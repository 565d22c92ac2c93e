namespace Swim.Core.Workflows;

/// <summary>
/// Reads the body of a workflow or of a child workflow (such as a loop or stage) from a document: its lists of tasks and its output.
/// References to tasks that the body doesn't contain are added to <paramref name="outerDependencies"/>, the dependencies of the task that
/// runs this child. If that list is null, such references are errors.
/// </summary>
internal sealed class BodyReader(
    ReadingContext context, TaskDefaults defaults, ObjectFields fields, List<TaskDependency>? outerDependencies)
{
    // These names are in the order of the Section enum.
    private static readonly string[] SectionNames = ["tasks", "on_failure", "finally"];

    /// <summary>
    /// Reads the body. <c>kind</c> is null for a top-level workflow. If <c>readSingleTask</c> is set, it supplies the only task, instead of
    /// a list in the document.
    /// </summary>
    public WorkflowDefinition? Read(GroupKind? kind, Func<TaskDraft>? readSingleTask = null)
    {
        var settings = new GroupSettingsReader(context, fields, outerDependencies ?? []);
        var group = kind is null ? null : settings.Read(kind.Value);
        var maxConcurrency = (int?)fields.Integer("max_concurrency", 1, WorkflowLimits.TasksMax) ?? settings.DefaultConcurrency;
        var timeout = fields.Timeout();
        context.RequireFormat(
            timeout is not null ? DocumentFormat.ControlFlow : maxConcurrency > 0 ? DocumentFormat.SchedulingSettings : 0);
        var outerKnown = context.Known;
        if (!context.Options.IsStored)
            context.Known =
                new KnownValues(SectionNames.SelectMany(list => fields.LocationOf(list).Node.Items), context.Options.Input, outerKnown);
        var body = context.WithScope(kind == GroupKind.Each ? Scope.Item : Scope.None, () => ReadTasks(group, readSingleTask));
        context.Known = outerKnown;
        return body is null ? null : body with { Group = group, MaxConcurrency = maxConcurrency, Timeout = timeout };
    }

    private WorkflowDefinition? ReadTasks(TaskGroup? group, Func<TaskDraft>? readSingleTask)
    {
        var drafts = readSingleTask is null ? ReadMain() : [readSingleTask()];
        drafts?.AddRange([.. ReadCleanupTasks(Section.OnFailure, drafts), .. ReadCleanupTasks(Section.Finally, drafts)]);
        if (group?.Kind == GroupKind.Undo) drafts = drafts?.ConvertAll(MoveDependenciesOut);
        var outputDependencies = new List<TaskDependency>();
        var hasOutput = fields.TryGetEvenNull("output", out var field);
        var output = hasOutput ? ReferenceScanner.Read(context, field, outputDependencies) : null;
        var body = drafts is null ? null : new TaskGraphBuilder(context, drafts, outerDependencies).Build(outputDependencies, group);
        return body is null ? null : body with { Output = output, HasOutput = hasOutput };
    }

    private static bool Compensates(TaskDraft task) => task.Compensation is not null || task.Flow.Body?.HasCompensation == true;

    // Every task that a compensation refers to is outside it, even one with the same ID as the compensation's own task.
    private TaskDraft MoveDependenciesOut(TaskDraft compensation)
    {
        outerDependencies?.AddRange(compensation.Dependencies);
        return compensation with { Dependencies = [] };
    }

    private List<TaskDraft>? ReadMain()
    {
        var list = context.Options.IsStored && fields.Has("tasks") ? "tasks" : fields.OneOf(["tasks", "stages"]);
        if (list == "stages") context.Stages = new StageDependencies(fields.LocationOf(list));
        if (list == "stages") return ReadList(list, new GroupReader(context, defaults).ReadStage);
        if (list == "tasks") return ReadList(list, new TaskReader(context, defaults).Read);
        context.Invalid(fields.Location,
            $"The {(outerDependencies is null ? "workflow" : "stage")} has no 'tasks': add a list with at least one task.");
        return null;
    }

    private IEnumerable<TaskDraft> ReadCleanupTasks(Section section, List<TaskDraft> main)
    {
        var name = SectionNames[(int)section];
        if (!fields.TryGet(name, out var field)) return [];
        if (field.Node.Value == "rollback")
        {
            // 'on_failure: rollback' is accepted but adds no tasks, because compensations run automatically.
            if (section != Section.OnFailure || !main.Exists(Compensates))
                context.Invalid(field, $"'{name}' is a list of tasks. To roll back after a failure, give the tasks 'compensate'.");
            return [];
        }

        context.RequireFormat(DocumentFormat.ControlFlow);
        var drafts = context.WithScope(Scope.Error | Scope.Expressions, () => ReadList(name, new TaskReader(context, defaults).Read));
        foreach (var draft in drafts?.Where(Compensates) ?? [])
            context.Invalid(draft.Location, $"The tasks of '{name}' run after the rollback, so nothing undoes them: remove 'compensate'.");
        return drafts?.Select(draft => draft with { Flow = draft.Flow with { Section = section } }) ?? [];
    }

    private List<TaskDraft>? ReadList(string name, Func<LocatedNode, TaskDraft?> read)
    {
        var field = fields.LocationOf(name);
        var (count, found) = (field.Node.Items.Count, field.Kind == DocumentKind.List ? "empty" : field.Node.Describe());
        if (count is > 0 and <= WorkflowLimits.TasksMax)
            return [.. Enumerable.Range(0, count).TakeWhile(_ => !context.ShouldStop).Select(index => read(field.Item(index)))
                .OfType<TaskDraft>()];
        if (count > 0) TaskGraphBuilder.ReportTooManyTasks(context, field, count);
        else context.Invalid(field, $"'{name}' must be a list with at least one task, and this is {found}: add one.");
        return null;
    }
}
