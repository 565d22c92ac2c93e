using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds constructs in a workflow with <c>compensate</c> that are valid, but probably don't do what the author intended.
/// <c>WorkflowWarnings</c> includes these warnings with its own.
/// </summary>
internal static class SagaWarnings
{
    public static IEnumerable<string> Of(WorkflowDefinition around, TaskDefinition task)
    {
        if (around.IsInSaga && task.Flow is { Rule: StartRule.AnyFailed, Section: Section.Tasks })
            yield return "a failure stops this task too, since the workflow has 'compensate'. Move it to 'on_failure'.";
        if (task.Compensation is not { } undo) yield break;
        var named = ValueTemplate.ReferencesIn(undo.Tasks[0].Arguments).SelectMany(Variables.In).ToList();
        var usesOutput = named.Any(variable => variable.Task == task.Id);
        if (undo.Group!.IfUnknown == IfUnknown.Run && usesOutput && !named.Any(static variable => variable.Name == Variables.Undo))
            yield return "with 'if_unknown: run', its undo also runs where its $OUTPUT is null. Pass $UNDO.key too.";
    }
}
