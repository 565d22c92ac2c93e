using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Expressions;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads the loops, groups and stages of a document. Each is compiled to a single control task that runs a child workflow, so that the
/// tasks of a workflow never change at run time.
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
    public static IEnumerable<string> OuterFields(ObjectFields task, string loop)
    {
        List<string> outer = ["depends_on", "run_if", "rollback", .. Loops, .. Fields];
        var named = Expression.Parse(FlowReader.Bare(task.PlaceOf("when").Node), out _)?.Variables ?? [];

        // A 'when' that uses $ITEM or $INDEX applies to each element.
        if (loop == "replicas" || !named.Any(static variable => variable.Name is Variables.Item or Variables.Index)) outer.Add("when");

        // 'output: json' is an option of shell:exec, and not the loop's output.
        if (!task.PlaceOf("output").Node.Value.Equals("json", StringComparison.OrdinalIgnoreCase)) outer.Add("output");
        return outer;
    }

    /// <summary>Returns true if another child workflow may be nested here. Otherwise, reports an error and returns false.</summary>
    public static bool MayNest(ReadingContext context, PlacedNode place)
    {
        if (context.Depth < WorkflowLimits.NestingMax) return true;
        context.Report(DocumentErrorCode.ResourceExhausted, place,
            $"Loops, groups and 'run' may nest {WorkflowLimits.NestingMax} deep: flatten them.");
        return false;
    }

    /// <summary>Reads a loop or group. If the body has no list of tasks, <paramref name="only"/> reads its single task.</summary>
    public TaskDraft Read(TaskDraft task, ObjectFields fields, List<TaskWait> waits, Func<TaskDraft>? only = null)
    {
        var loop = Array.Find(Loops, fields.Has);
        task = task with { Arguments = new LoopReader(context, waits).Read(fields, loop) };
        var kind = loop switch { null => GroupKind.Tasks, "replicas" => GroupKind.Replicas, _ => GroupKind.Each };
        if (loop is not null && fields.Choice<LoopRollback>("rollback") == LoopRollback.Each)
        {
            var ofElement = fields.Split(["tasks", "output"]);
            return task with { Flow = ReadBody(kind, fields, waits, () => ReadSaga(task.Id, ofElement, only)) };
        }

        var flow = ReadBody(kind, fields, waits, only);
        if (loop is not null && !fields.Has("rollback") && flow.Body?.Compensates == true)
        {
            context.Invalid(fields.PlaceOf(loop), "A loop that contains 'compensate' must say what rolls back. Add 'rollback: each' if "
                + "every element stands for itself, or 'rollback: together' if one failure undoes them all.");
        }

        return task with { Flow = flow };
    }

    public TaskDraft? ReadStage(PlacedNode place)
    {
        if (ObjectFields.Of(context, place, "A stage", StageFields) is not { } fields) return null;
        var waits = new List<TaskWait>();
        var stage = TaskReader.Control(TaskReader.ReadId(context, fields), fields, ControlTools.Run, waits);
        stage = stage with { Flow = ReadBody(GroupKind.Stage, fields, waits, null) };
        return stage with { Flow = new FlowReader(context, fields, waits).Read(stage) };
    }

    // With 'rollback: each', every element becomes one task that runs the loop's body as a separate child, so that it can roll back by
    // itself.
    private TaskDraft ReadSaga(string? id, ObjectFields fields, Func<TaskDraft>? only)
    {
        context.Need(LanguageLevel.OfFailures);
        var waits = new List<TaskWait>();
        return TaskReader.Control(id, fields, ControlTools.Run, waits) with { Flow = ReadBody(GroupKind.Saga, fields, waits, only) };
    }

    private TaskFlow ReadBody(GroupKind kind, ObjectFields fields, List<TaskWait> waits, Func<TaskDraft>? only)
    {
        if (!MayNest(context, fields.Place)) return TaskFlow.Default;
        context.Depth++;
        var body = context.With(Scope.Expressions, () => new BodyReader(context, defaults, fields, waits).Read(kind, only));
        context.Depth--;
        return new TaskFlow { Body = body };
    }
}
