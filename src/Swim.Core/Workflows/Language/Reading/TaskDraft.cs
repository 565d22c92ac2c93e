using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows.Reading;

/// <summary>A task as it stands in the document, before its dependencies are linked.</summary>
/// <param name="Id">Null when missing or malformed.</param>
/// <param name="Place">The task's object.</param>
/// <param name="IdPlace">Where its id stands; the object when it has none.</param>
/// <param name="Need">Its tool is empty when missing.</param>
/// <param name="Arguments">With its references unresolved.</param>
/// <param name="Waits">Ids of the tasks it waits for, named or referred to, each with its place; may repeat.</param>
/// <param name="Retry">With the defaults of the workflow and the language in it.</param>
/// <param name="Timeout">As for <paramref name="Retry"/>.</param>
/// <param name="AtMostOnce">As for <paramref name="Retry"/>.</param>
/// <param name="StrictFencing">As for <paramref name="Retry"/>.</param>
internal sealed record TaskDraft(
    string? Id,
    PlacedNode Place,
    PlacedNode IdPlace,
    TaskNeed Need,
    JsonObject Arguments,
    IReadOnlyList<TaskWait> Waits,
    RetryPolicy Retry,
    TimeSpan Timeout,
    bool AtMostOnce,
    bool StrictFencing)
{
    /// <summary>With the defaults of the workflow in it.</summary>
    public Scheduling Scheduling { get; init; } = Scheduling.Default;

    /// <summary>As <see cref="TaskDefinition.Compensation"/>.</summary>
    public WorkflowDefinition? Compensation { get; init; }

    /// <summary>Without what only the links tell.</summary>
    public TaskFlow Flow { get; init; } = TaskFlow.Default;

    public bool IsReplayed { get; init; }
}

/// <summary>One dependency as written.</summary>
/// <param name="Id">The id of the other task.</param>
/// <param name="Place">Where it is named.</param>
/// <param name="IsReference">True for an <c>$OUTPUT[...]</c>, false for <c>depends_on</c>.</param>
/// <param name="IsForState">True for a <c>$STATE[...]</c>.</param>
internal readonly record struct TaskWait(string Id, PlacedNode Place, bool IsReference, bool IsForState = false)
{
    /// <summary>A similar ID inside the child where it stands, should it be found nowhere.</summary>
    public string? Near { get; init; }
}
