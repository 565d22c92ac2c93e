namespace Swim.Core.Workflows;

/// <summary>
/// Reads the loops, groups and stages of a document. Each is compiled to a single control task (a task that the engine completes itself)
/// that runs a child workflow, so that the tasks of a workflow never change at run time.
/// </summary>
internal sealed class GroupReader(ReadingContext context, TaskDefaults defaults)
{
    public static readonly string[] Loops = ["foreach", "matrix", "replicas"];

    /// <summary>The fields that apply to the child workflow as a whole.</summary>
    public static readonly string[] Fields = ["max_concurrency", "timeout", "complete", "aggregate", "fallback"];

    public static readonly string[] StageFields =
        ["id", "tasks", "depends_on", "when", "run_if", "parallelism", "max_concurrency", "on_partial_failure", "timeout"];

    private enum LoopRollback { Together, Each }

    /// <summary>
    /// Returns the fields that belong to the loop, for a task that has both a loop and its own tool or action. The remaining fields apply
    /// to each element.
    /// </summary>
    public static IEnumerable<string> FieldsOfLoop(ObjectFields task, string loop)
    {
        List<string> loopFields = ["depends_on", "run_if", "rollback", .. Loops, .. Fields];
        var variables = Expression.Parse(FlowReader.UnwrapCondition(task.LocationOf("when").Node), out _)?.Variables ?? [];

        // A 'when' that uses $ITEM or $INDEX applies to each element.
        if (loop == "replicas" || !variables.Any(static variable => variable.Name is Variables.Item or Variables.Index))
            loopFields.Add("when");

        // 'output: json' is an option of shell:exec, and not the loop's output.
        if (!task.LocationOf("output").Node.Value.Equals("json", StringComparison.OrdinalIgnoreCase)) loopFields.Add("output");
        return loopFields;
    }

    /// <summary>Returns true if another child workflow may be nested here. Otherwise, reports an error and returns false.</summary>
    public static bool MayNest(ReadingContext context, LocatedNode location)
    {
        if (context.Depth < WorkflowLimits.NestingMax) return true;
        context.Report(DocumentErrorCode.ResourceExhausted, location,
            $"Loops, groups and 'run' may nest {WorkflowLimits.NestingMax} deep: flatten them.");
        return false;
    }

    /// <summary>Reads a loop or group. If the body has no list of tasks, <paramref name="readSingleTask"/> reads its single task.</summary>
    public TaskDraft Read(TaskDraft task, ObjectFields fields, List<TaskDependency> dependencies, Func<TaskDraft>? readSingleTask = null)
    {
        var loop = Array.Find(Loops, fields.Has);
        task = task with { Arguments = new LoopReader(context, dependencies).Read(fields, loop) };
        var kind = loop switch { null => GroupKind.Tasks, "replicas" => GroupKind.Replicas, _ => GroupKind.Each };
        if (loop is not null && fields.Choice<LoopRollback>("rollback") == LoopRollback.Each)
        {
            // `Split` moves the fields that describe one element out of `fields`.
            var elementFields = fields.Split(["tasks", "output"]);
            return task with { Flow = ReadBody(kind, fields, dependencies, () => ReadSaga(task.Id, elementFields, readSingleTask)) };
        }

        var flow = ReadBody(kind, fields, dependencies, readSingleTask);
        if (loop is not null && !fields.Has("rollback") && flow.Body?.HasCompensation == true)
        {
            context.Invalid(fields.LocationOf(loop), "A loop that contains 'compensate' must say what rolls back. Add 'rollback: each' if "
                + "every element stands for itself, or 'rollback: together' if one failure undoes them all.");
        }

        return task with { Flow = flow };
    }

    public TaskDraft? ReadStage(LocatedNode location)
    {
        if (ObjectFields.Of(context, location, "A stage", StageFields) is not { } fields) return null;
        var dependencies = new List<TaskDependency>();
        var stage = TaskReader.CreateBlankDraft(TaskReader.ReadId(context, fields), fields, ControlTools.Run, dependencies);
        stage = stage with { Flow = ReadBody(GroupKind.Stage, fields, dependencies, null) };
        return stage with { Flow = new FlowReader(context, fields, dependencies).Read(stage) };
    }

    // With 'rollback: each', every element becomes one task that runs the loop's body as a separate child, so that it can roll back by
    // itself.
    private TaskDraft ReadSaga(string? id, ObjectFields fields, Func<TaskDraft>? readSingleTask)
    {
        context.RequireFormat(DocumentFormat.FailureHandling);
        var dependencies = new List<TaskDependency>();
        return TaskReader.CreateBlankDraft(id, fields, ControlTools.Run, dependencies) with
        {
            Flow = ReadBody(GroupKind.Saga, fields, dependencies, readSingleTask),
        };
    }

    private TaskFlow ReadBody(GroupKind kind, ObjectFields fields, List<TaskDependency> dependencies, Func<TaskDraft>? readSingleTask)
    {
        if (!MayNest(context, fields.Location)) return TaskFlow.Default;
        context.Depth++;
        var body = context.WithScope(
            Scope.Expressions, () => new BodyReader(context, defaults, fields, dependencies).Read(kind, readSingleTask));
        context.Depth--;
        return new TaskFlow { Body = body };
    }
}
