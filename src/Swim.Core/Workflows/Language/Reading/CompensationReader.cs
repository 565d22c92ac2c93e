namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>compensate</c> field, which defines the task that reverses its effect. The compensation is compiled to the body of a
/// child workflow with a single task.
/// </summary>
internal sealed class CompensationReader(ReadingContext context)
{
    /// <summary>The ID of the compensation's task.</summary>
    public const string TaskId = "undo";

    private const int DefaultAttempts = 10;
    private static readonly string[] Fields = ["tool", "arguments", "if_unknown", "output", .. TaskReader.Settings];

    /// <summary>Reads the compensation. Any other tasks that it refers to become dependencies of <paramref name="task"/>.</summary>
    public WorkflowDefinition? Read(TaskDraft task, LocatedNode location, List<TaskDependency> dependencies)
    {
        context.RequireFormat(DocumentFormat.FailureHandling);
        var referenced = new List<TaskDependency>();
        var body = context.Options.IsStored
            ? WorkflowReader.ReadWorkflow(context, location, referenced)
            : ReadSubmitted(location, referenced);

        // A compensation may use the output of the task that it reverses. That must not make the task depend on itself.
        dependencies.AddRange(referenced.Where(dependency => dependency.Id != task.Id || dependency.IsForState));
        return body;
    }

    private WorkflowDefinition? ReadSubmitted(LocatedNode location, List<TaskDependency> referenced)
    {
        if (location.Kind != DocumentKind.Map)
        {
            context.Invalid(
                location, $"'compensate' is {location.Node.Describe()}: write {{ tool: \"billing:refund\", arguments: {{ ... }} }}.");
            return null;
        }

        var fields = ObjectFields.Of(context, location, "compensate", Fields)!;
        if (fields.LocationOf("tool").Node.Value == ControlTools.Fail)
            context.Invalid(fields.LocationOf("tool"), $"{ControlTools.Fail} undoes nothing: name the tool that does.");
        fields.Reject(["circuit_breaker"], "would hold a refund back: remove it. An undo ignores breakers.");
        fields.Reject(["use_handler_settings"], "is not allowed in a compensation, which has its own defaults: remove it.");

        // `Split` moves `if_unknown` out of `fields`, because it is a setting of the child workflow and not of its task.
        var bodyFields = fields.Split(["if_unknown"]);
        var defaults = new TaskDefaults(new RetryDraft(DefaultAttempts, null, null), SchedulingSettings.Default, null);
        var reader = new BodyReader(context, defaults, bodyFields, referenced);
        return context.WithScope(
            Scope.Undo | Scope.Expressions,
            () => reader.Read(GroupKind.Undo, () => new TaskReader(context, defaults).ReadTool(TaskId, fields)));
    }
}
