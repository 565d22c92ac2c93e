using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// A task as it was read from a document, before the IDs of its dependencies are resolved to indexes. <c>TaskGraphBuilder</c> turns drafts
/// into <c>TaskDefinition</c> objects.
/// </summary>
/// <param name="Id">The task's ID, or null if it is missing or malformed.</param>
/// <param name="Location">The task's object in the document.</param>
/// <param name="IdLocation">The task's <c>id</c> field, or its object if it has none.</param>
/// <param name="Need">The tool and capabilities. The tool is empty if it is missing.</param>
/// <param name="Arguments">The arguments, whose references are unresolved.</param>
/// <param name="Dependencies">The declared and referenced dependencies, each with its location. The list may contain duplicates.</param>
/// <param name="Retry">The retry policy, with defaults applied.</param>
/// <param name="Timeout">The timeout of an attempt, with defaults applied.</param>
/// <param name="AtMostOnce">The <c>at_most_once</c> setting, with defaults applied.</param>
/// <param name="StrictFencing">The <c>strict_fencing</c> setting, with defaults applied.</param>
internal sealed record TaskDraft(
    string? Id,
    LocatedNode Location,
    LocatedNode IdLocation,
    TaskNeed Need,
    JsonObject Arguments,
    IReadOnlyList<TaskDependency> Dependencies,
    RetryPolicy Retry,
    TimeSpan Timeout,
    bool AtMostOnce,
    bool StrictFencing)
{
    /// <summary>The scheduling settings, with the workflow's defaults applied.</summary>
    public SchedulingSettings Scheduling { get; init; } = SchedulingSettings.Default;

    /// <summary>The value for <see cref="TaskDefinition.Compensation"/>.</summary>
    public WorkflowDefinition? Compensation { get; init; }

    /// <summary>The control flow settings, except for <c>TaskFlow.Watched</c>, which needs the resolved dependencies.</summary>
    public TaskFlow Flow { get; init; } = TaskFlow.Default;

    public bool IsReplayed { get; init; }
}

/// <summary>One dependency of a task as it appears in a document, before its ID is resolved.</summary>
/// <param name="Id">The ID of the other task.</param>
/// <param name="Location">The place in the document that names the other task.</param>
/// <param name="IsReference">
/// True for a reference such as <c>$OUTPUT[...]</c>. It is false for <c>depends_on</c>, and for a reference in a scheduling key, whose
/// value doesn't count as an input of the task.
/// </param>
/// <param name="IsForState">True for a <c>$STATE[...]</c> reference.</param>
internal readonly record struct TaskDependency(string Id, LocatedNode Location, bool IsReference, bool IsForState = false)
{
    /// <summary>
    /// A similar ID in the child workflow that contains the dependency. It is suggested if no enclosing workflow has the task either.
    /// </summary>
    public string? SimilarId { get; init; }
}
