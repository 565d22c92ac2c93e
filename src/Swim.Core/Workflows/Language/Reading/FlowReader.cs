namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's control flow fields from a document: <c>depends_on</c>, <c>run_if</c>, <c>when</c> and <c>until</c>. Every task that
/// those fields refer to is added to <c>dependencies</c>.
/// </summary>
internal sealed class FlowReader(ReadingContext context, ObjectFields fields, List<TaskDependency> dependencies)
{
    public TaskFlow Read(TaskDraft task)
    {
        ReadDependsOn();
        var flow = ReadUntil(AddCrossStageCondition(ReadRule(task.Flow) with { When = ReadCondition("when", dependencies) }), task.Id);
        if (flow == TaskFlow.Default && !ControlTools.Has(task.Need.Tool)) return TaskFlow.Default;
        context.RequireFormat(DocumentFormat.ControlFlow);
        return flow;
    }

    /// <summary>Returns a condition's expression, without the optional <c>${{ }}</c> around it.</summary>
    public static string UnwrapCondition(DocumentNode condition)
    {
        var text = condition.Kind == DocumentKind.Boolean ? condition.Describe() : condition.Value.Trim();
        return text is ['$', '{', '{', .. var inner, '}', '}'] && Expression.EndOfEmbedded(text, 3) == text.Length - 2
            ? inner.Trim()
            : text;
    }

    private TaskFlow ReadRule(TaskFlow flow)
    {
        if (!fields.TryGet("run_if", out var field)) return flow;
        if (field.Kind != DocumentKind.Map) return flow with { Rule = fields.Choice<StartRule>("run_if", ", { at_least: 2 }") ?? default };
        var rule = ObjectFields.Of(context, field, "run_if", ["at_least"])!;
        if (!rule.Has("at_least")) context.Invalid(field, "'run_if' needs a number here: write { at_least: 2 }.");
        return flow with { Rule = StartRule.AnySucceeded, AtLeast = (int?)rule.Integer("at_least", 1, WorkflowLimits.TasksMax) ?? 1 };
    }

    /// <summary>
    /// If <c>depends_on</c> names a task in another stage, adds a test of that task's state to <c>when</c>. Such a dependency waits for the
    /// whole stage, which may succeed even though the task didn't.
    /// </summary>
    private TaskFlow AddCrossStageCondition(TaskFlow flow)
    {
        if (context.Errors.Count > 0 || !fields.TryGet("depends_on", out var field)) return flow;
        if (context.Stages?.ConditionOf(flow.Rule, field) is not { } condition) return flow;
        // The user's condition must come last, because it may end with a comment.
        if (flow.When is { } written) condition = $"!{condition} ? false : {written}";
        ReferenceScanner.ReadExpression(context, field, condition, dependencies);
        return flow with { When = condition };
    }

    private TaskFlow ReadUntil(TaskFlow flow, string? id)
    {
        if (!fields.Has("until"))
        {
            fields.Reject(["every", "max_rounds"], "goes with 'until': add the condition that ends the loop.");
            return flow;
        }

        var referenced = new List<TaskDependency>();
        var until = ReadCondition("until", referenced);

        // An 'until' condition may read the task's own output, which isn't a dependency.
        dependencies.AddRange(referenced.Where(dependency => dependency.Id != id || dependency.IsForState));
        var rounds = (int?)fields.Integer("max_rounds", 1, WorkflowLimits.RoundsMax);
        return flow with { Until = until, Every = fields.Duration("every") ?? flow.Every, MaxRounds = rounds ?? flow.MaxRounds };
    }

    private string? ReadCondition(string name, List<TaskDependency> found)
    {
        if (!fields.TryGet(name, out var field) || (field.Kind != DocumentKind.Boolean && fields.Text(name) is null)) return null;
        var text = UnwrapCondition(field.Node);
        ReferenceScanner.ReadExpression(context, field, text, found);
        return text;
    }

    private void ReadDependsOn()
    {
        if (!fields.TryGet("depends_on", out var field)) return;
        if (field.Kind != DocumentKind.List)
        {
            context.Invalid(field, $"'depends_on' must be a list of task ids, and this is {field.Node.Describe()}: put it in brackets.");
            return;
        }
        for (var i = 0; i < field.Node.Items.Count && !context.ShouldStop; i++)
        {
            var item = field.Item(i);
            if (item.Kind == DocumentKind.Text) dependencies.Add(new TaskDependency(item.Node.Value, item, IsReference: false));
            else context.Invalid(item, $"'depends_on' holds task ids, and this is {item.Node.Describe()}: put the id in quotes.");
        }
    }
}
