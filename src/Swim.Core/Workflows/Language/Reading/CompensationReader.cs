using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads a task's <c>compensate</c> field, which defines the task that reverses its effect. The compensation is compiled to the body of a
/// child workflow with a single task.
/// </summary>
internal sealed class CompensationReader(ReadingContext context)
{
    /// <summary>The ID of the compensation's task.</summary>
    public const string TaskId = "undo";

    private const int UsualAttempts = 10;
    private static readonly string[] Fields = ["tool", "arguments", "if_unknown", "output", .. TaskReader.Settings];

    /// <summary>Reads the compensation. Any other tasks that it refers to become dependencies of <paramref name="task"/>.</summary>
    public WorkflowDefinition? Read(TaskDraft task, PlacedNode place, List<TaskWait> waits)
    {
        context.Need(LanguageLevel.OfFailures);
        var named = new List<TaskWait>();
        var body = context.Options.IsStored ? WorkflowReader.ReadWorkflow(context, place, named) : ReadWritten(place, named);
        waits.AddRange(named.Where(wait => wait.Id != task.Id || wait.IsForState));
        return body;
    }

    private WorkflowDefinition? ReadWritten(PlacedNode place, List<TaskWait> named)
    {
        if (place.Kind != DocumentKind.Map)
        {
            context.Invalid(place, $"'compensate' is {place.Node.Describe()}: write {{ tool: \"billing:refund\", arguments: {{ ... }} }}.");
            return null;
        }

        var fields = ObjectFields.Of(context, place, "compensate", Fields)!;
        if (fields.PlaceOf("tool").Node.Value == ControlTools.Fail)
            context.Invalid(fields.PlaceOf("tool"), $"{ControlTools.Fail} undoes nothing: name the tool that does.");
        fields.Refuse(["circuit_breaker"], "would hold a refund back: remove it. An undo ignores breakers.");
        var ofBody = fields.Split(["if_unknown"]);
        var defaults = new TaskDefaults(new RetryDraft(UsualAttempts, null, null), Scheduling.Default, null);
        var reader = new BodyReader(context, defaults, ofBody, named);
        return context.With(
            Scope.Undo | Scope.Expressions,
            () => reader.Read(GroupKind.Undo, () => new TaskReader(context, defaults).ReadTool(TaskId, fields)));
    }
}
