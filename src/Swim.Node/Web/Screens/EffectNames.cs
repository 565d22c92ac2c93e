using Swim.Core.Workflows;
using Swim.Node.Documents;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>The handlers that belong to one row of a run's Rollback table. A name is empty if it is unknown.</summary>
/// <param name="Handler">The handler that had the effect.</param>
/// <param name="Compensation">The handler that reverses the effect.</param>
internal sealed record EffectNames(string Handler, string Compensation)
{
    // Each row costs a few API calls. The effects that need attention are listed first.
    private const int RowsMax = 20;

    /// <summary>Returns the names for the first effects of the run's rollback, in the same order.</summary>
    public static async Task<IReadOnlyList<EffectNames>> ReadAsync(Visit visit, Workflow run)
    {
        var names = new List<EffectNames>();
        if (run.Rollback is not { Effects.Count: > 0 } rollback) return names;
        var tasks = run.Method is null ? await TasksOfAsync(visit, run.WorkflowId).ConfigureAwait(false) : [];
        foreach (var effect in rollback.Effects.Take(RowsMax))
        {
            var task = run.Method is null
                ? tasks.FirstOrDefault(candidate => candidate.Find("id")?.Value == effect.Task)
                : await TaskOfStepAsync(visit, run.WorkflowId, effect.Task).ConfigureAwait(false);

            // The task of a nested workflow isn't found, but a compensation that has started has a document of its own.
            var undo = task?.Find("compensate")?.Find("tasks")?.Items ?? await TasksOfAsync(visit, effect.UndoId).ConfigureAwait(false);
            names.Add(new EffectNames(ToolOf(task), undo is [var first, ..] ? ToolOf(first) : ""));
        }

        return names;
    }

    private static string ToolOf(DocumentNode? task) => task?.Find("tool")?.Value ?? "";

    // A step that calls a handler is a child workflow with one task.
    private static async Task<DocumentNode?> TaskOfStepAsync(Visit visit, string id, string path)
    {
        if (MethodRunText.NumberOf(path) is not (> 0 and var number)) return null;
        var request = new ListStepsRequest { Namespace = visit.Namespace, WorkflowId = id, From = number, PageSize = 1 };
        var page = await ApiResult.CaptureAsync(visit.Visitor.Workflows.ListStepsAsync(request)).ConfigureAwait(false);
        var childId = page.Value?.Steps.FirstOrDefault()?.ChildId ?? "";
        return await TasksOfAsync(visit, childId).ConfigureAwait(false) is [var only] ? only : null;
    }

    // Returns the tasks in a workflow's stored document.
    private static async Task<IReadOnlyList<DocumentNode>> TasksOfAsync(Visit visit, string id)
    {
        if (id.Length == 0) return [];
        var call = visit.Visitor.Workflows.GetInputAsync(new() { Namespace = visit.Namespace, WorkflowId = id });
        var document = (await ApiResult.CaptureAsync(call).ConfigureAwait(false)).Value?.DocumentJson ?? "{}";
        return WorkflowDocument.ReadTree(document, "json")?.Root?.Find("tasks")?.Items ?? [];
    }
}
