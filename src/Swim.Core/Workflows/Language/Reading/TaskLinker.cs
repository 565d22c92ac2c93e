using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Resolves the task IDs in dependencies to indexes, for one document or child workflow. It reports duplicate IDs, unknown tasks, tasks
/// that depend on themselves, and too many dependencies. In a child, an unknown ID is passed to the enclosing workflow instead of being
/// reported.
/// </summary>
internal sealed class TaskLinker
{
    private readonly ReadingContext _context;
    private readonly IReadOnlyList<TaskDraft> _drafts;
    private readonly Dictionary<string, int> _indexes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _stageOf = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string?> _nearest = new(StringComparer.Ordinal);
    private readonly List<TaskWait>? _outer;

    public TaskLinker(ReadingContext context, IReadOnlyList<TaskDraft> drafts, List<TaskWait>? outer)
    {
        (_context, _drafts, _outer) = (context, drafts, outer);
        for (var i = 0; i < drafts.Count; i++)
        {
            var draft = drafts[i];
            if (draft.Id is null || _indexes.TryAdd(draft.Id, i)) continue;
            context.Invalid(draft.IdPlace, $"The id '{draft.Id}' is taken by the task at line {drafts[_indexes[draft.Id]].IdPlace.Line}: rename one of them.");
        }

        for (var i = 0; i < drafts.Count; i++) AddTasksOfStage(i);
    }

    /// <summary>
    /// Returns the indexes of each task's dependencies, in ascending order. The result is incomplete if errors were reported.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<int>> Link()
    {
        var links = new List<IReadOnlyList<int>>(_drafts.Count);
        var edges = 0;
        for (var i = 0; i < _drafts.Count && !_context.IsFull; i++)
        {
            var found = new SortedSet<int>();
            foreach (var wait in _drafts[i].Waits)
            {
                if (Find(wait) is { } index && !IsItself(i, index, wait)) found.Add(index);
            }
            links.Add([.. found]);
            edges += found.Count;
            if (edges <= WorkflowLimits.EdgesMax) continue;
            _context.Report(DocumentErrorCode.ResourceExhausted, _drafts[i].Place, $"The workflow has more than {WorkflowLimits.EdgesMax} dependencies: split it.");
            break;
        }
        return links;
    }

    /// <summary>Checks the references in the workflow's own <c>output</c>.</summary>
    public void Check(IEnumerable<TaskWait> waits)
    {
        foreach (var wait in waits) Find(wait);
    }

    /// <summary>Returns the index of the task with this ID, or of the stage that contains it. Returns null if there is neither.</summary>
    public int? IndexOf(TaskWait wait) => _indexes.TryGetValue(wait.Id, out var at) || _stageOf.TryGetValue(wait.Id, out at) ? at : null;

    // IDs must be unique across stages, except that a stage may have the same ID as one of its own tasks.
    private void AddTasksOfStage(int stage)
    {
        if (_drafts[stage].Flow.Body is not { Group.Kind: GroupKind.Stage } body) return;
        foreach (var task in body.Tasks.Where(
            task => !_stageOf.TryAdd(task.Id, stage) || _indexes.GetValueOrDefault(task.Id, stage) != stage))
            _context.Invalid(
                _drafts[stage].IdPlace, $"The id '{task.Id}' of a task of this stage is used outside it too: rename one of them.");
    }

    private int? Find(TaskWait wait)
    {
        if (IndexOf(wait) is { } index) return index;
        if (_context.IsFull) return null;
        _outer?.Add(wait with { Near = wait.Near ?? NearestHere(wait) });
        // The tasks of a stage with errors are unknown, so the ID may be valid.
        if (_outer is not null || (_context.Errors.Count > 0 && _context.HasStages)) return null;
        var how = wait.IsReference ? "refers to" : "names";
        _context.Invalid(
            wait.Place,
            $"This {how} the task '{DocumentPath.Shorten(wait.Id)}', which is not in the document: correct the id or add the task."
            + Advice(wait));
        return null;
    }

    private string? NearestHere(TaskWait wait) =>
        _context.Known?.HasTask(wait.Id) == false && !_context.HasStages && _context.MaySuggest()
            ? NearestName.Of(wait.Id, _indexes.Keys)
            : null;

    private Wording Advice(
        TaskWait wait) => Wording.Asking((wait.IsReference ? PathInside(wait.Id) : null) ?? wait.Near ?? Nearest(wait.Id));

    // The result is cached, because a string can name the same unknown task a million times and still be only one error.
    private string? Nearest(string id) =>
        _nearest.TryGetValue(id, out var meant) ? meant : _nearest[id] = NearestName.Of(id, _indexes.Keys.Concat(_stageOf.Keys));

    // Suggests "$OUTPUT[a].x" for "$OUTPUT[a.x]".
    private string? PathInside(string id)
    {
        for (var dot = id.LastIndexOf('.'); dot > 0; dot = id.LastIndexOf('.', dot - 1))
        {
            if (_indexes.ContainsKey(id[..dot])) return $"{ValueReference.OutputMarker}{id[..dot]}]{id[dot..]}";
        }
        return null;
    }

    private bool IsItself(int task, int other, TaskWait wait)
    {
        if (task != other) return false;
        _context.Invalid(wait.Place, $"The task '{wait.Id}' waits for itself: {(wait.IsReference ? "refer to another task's output" : "remove it from its own depends_on")}.");
        return true;
    }
}
