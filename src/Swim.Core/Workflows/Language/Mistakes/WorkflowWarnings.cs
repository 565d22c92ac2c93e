using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds constructs in a valid document that are right in some documents and wrong in others, such as a variable in quotes. Unlike
/// <c>WorkflowMistakes</c>, they don't prevent a submission.
/// </summary>
internal static class WorkflowWarnings
{
    /// <summary>
    /// Returns the warnings for a definition that was read from a submitted document. The stored form isn't suitable, because it loses the
    /// original spelling of numbers.
    /// </summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition) => Of(definition, input: default);

    /// <summary>Returns the warnings for a definition, including those for waits that will fail with this input.</summary>
    public static IEnumerable<string> Of(WorkflowDefinition definition, ReadOnlyMemory<byte> input) =>
        (input.IsEmpty ? [] : new WaitInputValidator(definition).Validate(input)).Concat(OfTasks(definition));

    private static IEnumerable<string> OfTasks(WorkflowDefinition definition) => definition.Tasks.SelectMany(static task =>
        NumberWarnings(task).Concat(ExpressionWarnings(task)).Concat(UndoWarnings(task)).Select(warning => $"Task '{task.Id}': {warning}")
            .Concat(task.Flow.Body is { } body ? OfTasks(body) : []));

    // Warns about a number whose spelling changes when it is normalized. As a price, 3.10 equals 3.1, but as a version it doesn't.
    private static IEnumerable<string> NumberWarnings(TaskDefinition task) => task.IsControl && task.Arguments["foreach"] is JsonArray items
        ? items.Where(static item => item?.GetValueKind() == JsonValueKind.Number).Select(static item => item!.ToJsonString())
            .Where(static written => JsonNumber.TextOf(written) != written).Take(1).Select(static written =>
                $"{DocumentPath.Shorten(written)} in 'foreach' becomes {DocumentPath.Shorten(JsonNumber.TextOf(written))}. "
                + "To keep it as it is, put it in quotes.")
        : [];

    private static IEnumerable<string> ExpressionWarnings(TaskDefinition task) => ValueTemplate.ReferencesIn(task.Arguments)
        .Select(static reference => reference.Task is [Variables.ExpressionPrefix, .. var text] ? text : null)
        .Concat([task.Flow.When, task.Flow.Until]).OfType<string>().SelectMany(static text => new ExpressionLinter(text).FindWarnings());

    private static IEnumerable<string> UndoWarnings(TaskDefinition task)
    {
        if (task.Compensation is not { Group.IfUnknown: IfUnknown.Run } compensation) yield break;
        var variables = ValueTemplate.ReferencesIn(compensation.Tasks[0].Arguments).SelectMany(Variables.ReadBy).ToList();
        if (variables.Exists(variable => variable.Task == task.Id) && !variables.Exists(static variable => variable.Name == Variables.Undo))
            yield return "with 'if_unknown: run', its undo also runs where its $OUTPUT is null. Pass $UNDO.key too.";
    }
}
