namespace Swim.Core.Workflows;

/// <summary>
/// Resolves the task IDs in dependencies to indexes, for one document or child workflow. It reports duplicate IDs, unknown tasks, tasks
/// that depend on themselves, and too many dependencies. In a child, an unknown ID is passed to the enclosing workflow instead of being
/// reported.
/// </summary>
internal sealed class TaskLinker
{
    private readonly ReadingContext _context;
    private readonly IReadOnlyList<TaskDraft> _drafts;
    private readonly Dictionary<string, int> _indexById = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _stageByTaskId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string?> _suggestionById = new(StringComparer.Ordinal);
    private readonly List<TaskDependency>? _outerDependencies;

    public TaskLinker(ReadingContext context, IReadOnlyList<TaskDraft> drafts, List<TaskDependency>? outerDependencies)
    {
        (_context, _drafts, _outerDependencies) = (context, drafts, outerDependencies);
        for (var i = 0; i < drafts.Count; i++)
        {
            var draft = drafts[i];
            if (draft.Id is null || _indexById.TryAdd(draft.Id, i)) continue;
            context.Invalid(draft.IdLocation,
                $"The id '{draft.Id}' is taken by the task at line {drafts[_indexById[draft.Id]].IdLocation.Line}: rename one of them.");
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
        for (var i = 0; i < _drafts.Count && !_context.ShouldStop; i++)
        {
            var indexes = new SortedSet<int>();
            foreach (var dependency in _drafts[i].Dependencies)
            {
                if (Find(dependency) is { } index && !IsSelfDependency(i, index, dependency)) indexes.Add(index);
            }
            links.Add([.. indexes]);
            edges += indexes.Count;
            if (edges <= WorkflowLimits.EdgesMax) continue;
            _context.Report(DocumentErrorCode.ResourceExhausted, _drafts[i].Location,
                $"The workflow has more than {WorkflowLimits.EdgesMax} dependencies: split it.");
            break;
        }
        return links;
    }

    /// <summary>Checks the references in the workflow's own <c>output</c>.</summary>
    public void Check(IEnumerable<TaskDependency> dependencies)
    {
        foreach (var dependency in dependencies) Find(dependency);
    }

    /// <summary>Returns the index of the task with this ID, or of the stage that contains it. Returns null if there is neither.</summary>
    public int? IndexOf(TaskDependency dependency) =>
        _indexById.TryGetValue(dependency.Id, out var at) || _stageByTaskId.TryGetValue(dependency.Id, out at) ? at : null;

    // IDs must be unique across stages, except that a stage may have the same ID as one of its own tasks.
    private void AddTasksOfStage(int stage)
    {
        if (_drafts[stage].Flow.Body is not { Group.Kind: GroupKind.Stage } body) return;
        foreach (var task in body.Tasks.Where(
            task => !_stageByTaskId.TryAdd(task.Id, stage) || _indexById.GetValueOrDefault(task.Id, stage) != stage))
            _context.Invalid(
                _drafts[stage].IdLocation, $"The id '{task.Id}' of a task of this stage is used outside it too: rename one of them.");
    }

    private int? Find(TaskDependency dependency)
    {
        if (IndexOf(dependency) is { } index) return index;
        if (_context.ShouldStop) return null;
        _outerDependencies?.Add(dependency with { SimilarId = dependency.SimilarId ?? NearestHere(dependency) });
        // The tasks of a stage with errors are unknown, so the ID may be valid.
        if (_outerDependencies is not null || (_context.Errors.Count > 0 && _context.HasStages)) return null;
        var verb = dependency.IsReference ? "refers to" : "names";
        _context.Invalid(
            dependency.Location,
            $"This {verb} the task '{DocumentPath.Shorten(dependency.Id)}', which is not in the document: correct the id or add the task."
            + Advice(dependency));
        return null;
    }

    private string? NearestHere(TaskDependency dependency) =>
        _context.Known?.HasTask(dependency.Id) == false && !_context.HasStages && _context.MaySuggest()
            ? NearestName.Of(dependency.Id, _indexById.Keys)
            : null;

    private Wording Advice(
        TaskDependency dependency) =>
        Wording.Asking((dependency.IsReference ? SuggestPathOutsideBrackets(dependency.Id) : null) ?? dependency.SimilarId
            ?? Nearest(dependency.Id));

    // The result is cached, because a string can name the same unknown task a million times and still be only one error.
    private string? Nearest(string id) =>
        _suggestionById.TryGetValue(id, out var suggestion)
            ? suggestion
            : _suggestionById[id] = NearestName.Of(id, _indexById.Keys.Concat(_stageByTaskId.Keys));

    // Suggests "$OUTPUT[a].x" for "$OUTPUT[a.x]".
    private string? SuggestPathOutsideBrackets(string id)
    {
        for (var dot = id.LastIndexOf('.'); dot > 0; dot = id.LastIndexOf('.', dot - 1))
        {
            if (_indexById.ContainsKey(id[..dot])) return $"{ValueReference.OutputMarker}{id[..dot]}]{id[dot..]}";
        }
        return null;
    }

    private bool IsSelfDependency(int task, int other, TaskDependency dependency)
    {
        if (task != other) return false;
        _context.Invalid(dependency.Location,
            $"The task '{dependency.Id}' waits for itself: {(dependency.IsReference ? "refer to another task's output" : "remove it from its own depends_on")}.");
        return true;
    }
}
