using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the definition of a loop's child workflow by repeating the loop's body for each element. Only the body and the number of elements
/// are stored, so every node performs this expansion itself.
/// </summary>
internal static class LoopExpander
{
    /// <summary>
    /// Copies each task once for each element, with the ID <c>id.index</c>. The copies share their arguments and settings. A body that
    /// isn't a loop is returned unchanged.
    /// </summary>
    public static WorkflowDefinition Expand(WorkflowDefinition body, int elements)
    {
        if (!body.Group!.IsRepeated) return body;
        var (elementIndexes, tasksPerElement) = (Enumerable.Range(0, elements), body.Tasks.Count);
        return body with
        {
            Tasks = [.. elementIndexes.SelectMany(element => body.Tasks.Select(task => Copy(task, element, element * tasksPerElement)))],
            TopologicalOrder = [.. elementIndexes.SelectMany(element => Shift(body.TopologicalOrder, element * tasksPerElement))],
            MaxConcurrency = 0,
            Template = body,
            Kind = WorkflowKind.Graph,
            IsDelayed = false,
        };
    }

    private static TaskDefinition Copy(TaskDefinition task, int element, int firstIndex) => task with
    {
        Index = firstIndex + task.Index,
        Id = string.Create(CultureInfo.InvariantCulture, $"{task.Id}.{element}"),
        DependsOn = Shift(task.DependsOn, firstIndex),
        Inputs = Shift(task.Inputs, firstIndex),
        Flow = task.Flow.Watched.Count == 0 ? task.Flow : task.Flow with { Watched = Shift(task.Flow.Watched, firstIndex) },
    };

    private static IReadOnlyList<int> Shift(IReadOnlyList<int> tasks, int offset) =>
        tasks.Count == 0 ? tasks : [.. tasks.Select(task => task + offset)];
}
