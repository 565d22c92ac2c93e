using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads the body of a workflow or of a child workflow (such as a loop or stage) from a document: its lists of tasks and its output.
/// References to tasks that the body doesn't contain are added to <paramref name="outer"/>, the dependencies of the task that runs this
/// child. If that list is null, such references are errors.
/// </summary>
internal sealed class BodyReader(ReadingContext context, TaskDefaults defaults, ObjectFields fields, List<TaskWait>? outer)
{
    // These names are in the order of the Section enum.
    private static readonly string[] Lists = ["tasks", "on_failure", "finally"];

    /// <summary>
    /// Reads the body. <c>kind</c> is null for a top-level workflow. If <c>readSingleTask</c> is set, it supplies the only task, instead of
    /// a list in the document.
    /// </summary>
    public WorkflowDefinition? Read(GroupKind? kind, Func<TaskDraft>? only = null)
    {
        var settings = new GroupSettings(context, fields, outer ?? []);
        var group = kind is null ? null : settings.Read(kind.Value);
        var most = (int?)fields.Integer("max_concurrency", 1, WorkflowLimits.TasksMax) ?? settings.UsualConcurrency;
        var timeout = fields.Timeout();
        context.Need(timeout is not null ? TaskFlow.Level : most > 0 ? Scheduling.Level : 0);
        var known = context.Known;
        if (!context.Options.IsStored)
            context.Known = new KnownValues(Lists.SelectMany(list => fields.PlaceOf(list).Node.Items), context.Options.Input, known);
        var body = context.With(kind == GroupKind.Each ? Scope.Item : Scope.None, () => ReadTasks(group, only));
        context.Known = known;
        return body is null ? null : body with { Group = group, MaxConcurrency = most, Timeout = timeout };
    }

    private WorkflowDefinition? ReadTasks(TaskGroup? group, Func<TaskDraft>? only)
    {
        var drafts = only is null ? ReadMain() : [only()];
        drafts?.AddRange([.. ReadHandlers(Section.OnFailure, drafts), .. ReadHandlers(Section.Finally, drafts)]);
        if (group?.Kind == GroupKind.Undo) drafts = drafts?.ConvertAll(WithoutWaits);
        var named = new List<TaskWait>();
        var hasOutput = fields.TryGetEvenNull("output", out var field);
        var output = hasOutput ? ReferenceScan.Read(context, field, named) : null;
        var body = drafts is null ? null : new TaskGraph(context, drafts, outer).Build(named, group);
        return body is null ? null : body with { Output = output, HasOutput = hasOutput };
    }

    private static bool Compensates(TaskDraft task) => task.Compensation is not null || task.Flow.Body?.Compensates == true;

    // Every task that a compensation refers to is outside it, even one with the same ID as the compensation's own task.
    private TaskDraft WithoutWaits(TaskDraft undo)
    {
        outer?.AddRange(undo.Waits);
        return undo with { Waits = [] };
    }

    private List<TaskDraft>? ReadMain()
    {
        var list = context.Options.IsStored && fields.Has("tasks") ? "tasks" : fields.OneOf(["tasks", "stages"]);
        if (list == "stages") context.Stages = new StageLinks(fields.PlaceOf(list));
        if (list == "stages") return ReadList(list, new GroupReader(context, defaults).ReadStage);
        if (list == "tasks") return ReadList(list, new TaskReader(context, defaults).Read);
        context.Invalid(fields.Place, $"The {(outer is null ? "workflow" : "stage")} has no 'tasks': add a list with at least one task.");
        return null;
    }

    private IEnumerable<TaskDraft> ReadHandlers(Section section, List<TaskDraft> main)
    {
        var name = Lists[(int)section];
        if (!fields.TryGet(name, out var field)) return [];
        if (field.Node.Value == "rollback")
        {
            // 'on_failure: rollback' is accepted but adds no tasks, because compensations run automatically.
            if (section != Section.OnFailure || !main.Exists(Compensates))
                context.Invalid(field, $"'{name}' is a list of tasks. To roll back after a failure, give the tasks 'compensate'.");
            return [];
        }

        context.Need(TaskFlow.Level);
        var drafts = context.With(Scope.Error | Scope.Expressions, () => ReadList(name, new TaskReader(context, defaults).Read));
        foreach (var draft in drafts?.Where(Compensates) ?? [])
            context.Invalid(draft.Place, $"The tasks of '{name}' run after the rollback, so nothing undoes them: remove 'compensate'.");
        return drafts?.Select(draft => draft with { Flow = draft.Flow with { Section = section } }) ?? [];
    }

    private List<TaskDraft>? ReadList(string name, Func<PlacedNode, TaskDraft?> read)
    {
        var field = fields.PlaceOf(name);
        var (count, found) = (field.Node.Items.Count, field.Kind == DocumentKind.List ? "empty" : field.Node.Describe());
        if (count is > 0 and <= WorkflowLimits.TasksMax)
            return [.. Enumerable.Range(0, count).TakeWhile(_ => !context.IsFull).Select(at => read(field.Item(at))).OfType<TaskDraft>()];
        if (count > 0) TaskGraph.TooMany(context, field, count);
        else context.Invalid(field, $"'{name}' must be a list with at least one task, and this is {found}: add one.");
        return null;
    }
}
