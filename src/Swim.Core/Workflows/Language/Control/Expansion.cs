using System.Globalization;

namespace Swim.Core.Workflows.Control;

/// <summary>Makes the definition of a child from its body. Only the body and the number of elements are stored.</summary>
internal static class Expansion
{
    /// <summary>Each task once for each element, as <c>id.index</c>. Arguments and settings are shared.</summary>
    public static WorkflowDefinition Of(WorkflowDefinition body, int elements)
    {
        if (!body.Group!.IsRepeated) return body;
        var (all, width) = (Enumerable.Range(0, elements), body.Tasks.Count);
        return body with
        {
            Tasks = [.. all.SelectMany(element => body.Tasks.Select(task => Copy(task, element, element * width)))],
            TopologicalOrder = [.. all.SelectMany(element => Shift(body.TopologicalOrder, element * width))],
            MaxConcurrency = 0,
            Template = body,
            Kind = WorkflowKind.Graph,
            IsDelayed = false,
        };
    }

    private static TaskDefinition Copy(TaskDefinition task, int element, int first) => task with
    {
        Index = first + task.Index,
        Id = string.Create(CultureInfo.InvariantCulture, $"{task.Id}.{element}"),
        DependsOn = Shift(task.DependsOn, first),
        Inputs = Shift(task.Inputs, first),
        Flow = task.Flow.Watched.Count == 0 ? task.Flow : task.Flow with { Watched = Shift(task.Flow.Watched, first) },
    };

    private static IReadOnlyList<int> Shift(IReadOnlyList<int> tasks, int by) =>
        tasks.Count == 0 ? tasks : [.. tasks.Select(task => task + by)];
}
