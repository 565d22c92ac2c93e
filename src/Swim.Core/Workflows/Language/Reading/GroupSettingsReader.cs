using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads the settings of a loop, group or stage, which determine when its child workflow is complete and which result the parent's task
/// receives. Tasks that the settings refer to are added to <c>outerDependencies</c>.
/// </summary>
internal sealed class GroupSettingsReader(ReadingContext context, ObjectFields fields, List<TaskDependency> outerDependencies)
{
    private const int DefaultLimitedConcurrency = 10;
    private const string CountedRuleExamples = ", { at_least: 2 }, { tolerate: 3 }, { tolerate: 5% }";

    private static readonly string[] CountedRuleFields = ["at_least", "tolerate"];

    private enum Parallelism { Full, Limited, Sequential }

    // These values must match the first values of CompletionRule, to which they are cast.
    private enum SimpleRule { All, First, Majority }

    /// <summary>The concurrency limit of a stage that has no <c>max_concurrency</c>, or 0 for no limit.</summary>
    public int DefaultConcurrency => fields.Choice<Parallelism>("parallelism") == Parallelism.Limited ? DefaultLimitedConcurrency : 0;

    public TaskGroup Read(GroupKind kind)
    {
        context.RequireFormat(DocumentFormat.ControlFlow);
        var parallelism = fields.Choice<Parallelism>("parallelism");
        if (parallelism is Parallelism.Full or Parallelism.Sequential)
            fields.Reject(["max_concurrency"], "goes with 'parallelism: limited': change one of them.");
        if (kind == GroupKind.Tasks) fields.OneOf(["output", "aggregate"]);

        // A bare function name such as 'aggregate: sum' would be literal text, which is certainly a mistake.
        if (!context.Options.IsStored && fields.TryGet("aggregate", out var word) && FunctionTable.Find(word.Node.Value) is { } function)
            ReferenceScanner.RejectBareExpression(context, word, $"{function.Name}($RESULTS)");
        return new TaskGroup(kind)
        {
            Completion = fields.TryGet("complete", out var field) ? ReadCompletion(field, kind) : default,
            Aggregate = fields.Has("aggregate") ? ReadValue("aggregate") : null,
            Fallback = ReadValue("fallback"),
            IsSequential = parallelism == Parallelism.Sequential,
            OnPartialFailure = fields.Choice<PartialFailure>("on_partial_failure") ?? default,
            IfUnknown = fields.Choice<IfUnknown>("if_unknown") ?? default,
        };
    }

    private GroupValue? ReadValue(string name) => fields.TryGetEvenNull(name, out var field)
        ? new GroupValue(context.WithScope(Scope.Results, () => ReferenceScanner.Read(context, field, outerDependencies)))
        : null;

    private Completion ReadCompletion(LocatedNode field, GroupKind kind)
    {
        if (field.Kind == DocumentKind.Map) return ReadCounted(ObjectFields.Of(context, field, "complete", CountedRuleFields)!);
        var word = fields.Choice<SimpleRule>("complete", CountedRuleExamples) ?? default;
        if (word == SimpleRule.Majority && kind != GroupKind.Replicas)
            context.Invalid(field, "'majority' compares the outputs of 'replicas'. To count successes, write { at_least: n }.");
        return new Completion((CompletionRule)word);
    }

    private Completion ReadCounted(ObjectFields rule)
    {
        if (rule.OneOf(CountedRuleFields) is null)
            context.Invalid(rule.Location, $"'complete' has no rule: write one of all, first, majority{CountedRuleExamples}.");
        if (rule.Integer("at_least", 1, WorkflowLimits.TasksMax) is { } minimum) return new Completion(CompletionRule.AtLeast, minimum);
        if (rule.LocationOf("tolerate").Node.Value is not [.. var digits, '%'])
            return new Completion(CompletionRule.Tolerate, rule.Integer("tolerate", 0, WorkflowLimits.TasksMax) ?? 0);
        var text = digits.Trim().Replace(',', '.');
        if (!decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent) || percent > 100)
            context.Invalid(rule.LocationOf("tolerate"), "'tolerate' must be a count, or 0% to 100%: correct it.");
        return new Completion(CompletionRule.ToleratePercent, percent);
    }
}
