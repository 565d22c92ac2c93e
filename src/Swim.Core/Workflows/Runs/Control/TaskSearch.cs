using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>A task, together with the workflow or child workflow that contains it.</summary>
internal sealed record FoundTask(WorkflowCells Cells, TaskDefinition Task)
{
    public string Path => Cells.PathOf(Task.Index);
}

/// <summary>
/// Finds the task that a user names in a command, searching a workflow and its children. The name can be the task's full path, or a suffix
/// of the path that matches no other task. A full path is resolved with one lookup per segment, whereas a suffix needs a search of the
/// whole tree.
/// </summary>
internal sealed class TaskSearch
{
    private const int CandidatesMax = 5;

    private readonly WorkflowCells _workflow;
    private readonly string _path;
    private readonly string _id;
    private readonly List<FoundTask> _candidates;

    public TaskSearch(WorkflowCells workflow, string path)
    {
        (_workflow, _path, _id) = (workflow, path, path[(path.LastIndexOf('/') + 1)..]);
        _candidates = ResolveFullPath() is { } direct ? [direct] : [.. workflow.Tree().SelectMany(FindById).Take(CandidatesMax + 1)];
        Match = _candidates is [var only] ? only : null;

        // The ID may name a task in a loop's body. Its copies only serve as suggestions, because the name doesn't say which element is
        // meant.
        if (_candidates.Count == 0) _candidates = [.. workflow.Tree().SelectMany(FindInElements).Take(CandidatesMax + 1)];
    }

    /// <summary>The matching task, or null if no task or several tasks match.</summary>
    public FoundTask? Match { get; }

    public bool IsAmbiguous => Match is null && _candidates.Count > 0;

    // Error: TASK_NOT_FOUND, STEP_NOT_FOUND (not found). The workflow has no task or step with this name or number.
    // Remedy: Run `swim get ID` to list them.
    // Error: TASK_AMBIGUOUS (workflow state). The name matches several tasks.
    // Remedy: Use one of the names in the message.
    /// <summary>Returns the rejection that explains why <see cref="Match"/> is null.</summary>
    public Refused ToRejection() => IsAmbiguous
        ? new(RefusalReason.FailedPrecondition, "TASK_AMBIGUOUS",
            $"'{_path}' does not say which task. Name one of: {DescribeCandidates()}.")
        : new(RefusalReason.NotFound, "TASK_NOT_FOUND", $"The workflow has no task '{_path}'.{BuildHint()}");

    private FoundTask? ResolveFullPath()
    {
        var cells = _workflow;
        var ids = _path.Split('/');
        foreach (var (id, next) in ids.Zip(ids[1..])) cells = Find(cells, id) is { } outer ? WorkflowInside(outer, next) : null;
        return Find(cells, _id);
    }

    private static WorkflowCells? WorkflowInside(FoundTask outer, string id) =>
        // The steps of a workflow method (`IsReplayed`) are looked up in the method's own run. A task's compensation is its latest undo.
        outer.Task.IsReplayed && id != CompensationReader.TaskId
            ? outer.Cells
            : outer.Cells.ChildOf(outer.Task.Index) ?? outer.Cells.LatestUndoOf(outer.Task.Index);

    private static FoundTask? Find(WorkflowCells? cells, string id)
    {
        if (cells is null) return null;
        if (MethodRunText.FindStep(cells, id)?.Child is { } step && cells.Child(step) is { } child)
            return new(child, child.Definition!.Tasks[0]);
        return cells.Definition!.Find(id) is { } task ? new(cells, task) : null;
    }

    private IEnumerable<FoundTask> FindById(WorkflowCells cells) =>
        cells.Definition!.Find(_id) is { } task && IsOnPath(cells) ? [new(cells, task)] : [];

    // Returns the copies of a loop's task in all elements. The document gives them one ID, without an element number.
    private IEnumerable<FoundTask> FindInElements(WorkflowCells cells) =>
        cells.Definition!.Template?.Find(_id) is not null && IsOnPath(cells)
        ? cells.Definition.Tasks.Where(task => cells.Definition.WrittenIdOf(task.Index) == _id).Select(task => new FoundTask(cells, task))
        : [];

    private bool IsOnPath(WorkflowCells cells) =>
        $"/{cells.Parent?.PathOf(cells.Lineage!.Task)}/{_id}".EndsWith($"/{_path}", StringComparison.Ordinal);

    private string DescribeCandidates() =>
        string.Join(", ", _candidates.Take(CandidatesMax).Select(static candidate => candidate.Path)) + (_candidates.Count > CandidatesMax
            ? " and more"
            : "");

    private string BuildHint()
    {
        if (MethodRunText.FindStep(_workflow, _path) is not null)
            return " That step is a wait, or has not started. 'swim explain' shows it.";
        var ids = _workflow.Definition!.AllTasks.Select(static task => task.Id);
        if (ids.Contains(_path)) return " The loop, group or stage around it has not started it.";
        return !ids.Contains(_id) && NearestName.Suggest(_id, ids) is [_, ..] suggestion
            ? suggestion
            : " 'swim history' shows the paths of tasks.";
    }
}
