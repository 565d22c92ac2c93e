using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds constructs in a workflow with <c>compensate</c> that are valid, but probably don't do what the author intended.
/// <c>WorkflowWarnings</c> includes these warnings with its own.
/// </summary>
internal static class SagaWarnings
{
    public static IEnumerable<string> Of(WorkflowDefinition definition, TaskDefinition task)
    {
        // A saga is a workflow whose finished tasks are compensated (undone) after a failure.
        if (definition.IsInSaga && task.Flow is { Rule: StartRule.AnyFailed, Section: Section.Tasks })
            yield return "a failure stops this task too, since the workflow has 'compensate'. Move it to 'on_failure'.";
        if (task.Compensation is not { } compensation) yield break;
        var variables = ValueTemplate.ReferencesIn(compensation.Tasks[0].Arguments).SelectMany(Variables.ReadBy).ToList();
        var usesOutput = variables.Any(variable => variable.Task == task.Id);
        if (compensation.Group!.IfUnknown == IfUnknown.Run && usesOutput
            && !variables.Any(static variable => variable.Name == Variables.Undo))
            yield return "with 'if_unknown: run', its undo also runs where its $OUTPUT is null. Pass $UNDO.key too.";
    }
}
