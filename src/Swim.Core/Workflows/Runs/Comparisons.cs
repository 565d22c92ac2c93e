using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// The tasks whose given results are to be compared with the winners, since one or the other may have changed. All of them at first.
/// </summary>
internal sealed class Comparisons
{
    private readonly WorkflowDefinition _definition;

    // Of each task its place in the order of the graph, in which they are taken.
    private readonly int[] _places;
    private readonly SortedSet<int> _due = [];

    public Comparisons(WorkflowDefinition definition)
    {
        (_definition, _places) = (definition, new int[definition.Tasks.Count]);
        for (var place = 0; place < _places.Length; place++) _places[definition.TopologicalOrder[place]] = place;
        for (var task = 0; task < _places.Length; task++) Add(task);
    }

    /// <summary>The task is to be compared, if its arguments refer to results.</summary>
    public void Add(int task)
    {
        if (_definition.Tasks[task].RecordsInputs) _due.Add(_places[task]);
    }

    /// <summary>Takes the next task, or gives null where none is left.</summary>
    public TaskDefinition? Take()
    {
        if (_due.Count == 0) return null;
        var place = _due.Min;
        _due.Remove(place);
        return _definition.Tasks[_definition.TopologicalOrder[place]];
    }
}
