using System.Text.Json.Nodes;
using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>The values that the keys of a run's tasks refer to, each parsed once: all tasks may become ready in one call.</summary>
internal sealed class RunKeys(WorkflowCells cells)
{
    private const int KeptMax = 8;
    private readonly Dictionary<Dot, JsonNode?> _values = [];

    /// <summary>A <see cref="ValueLookup"/>.</summary>
    public bool Find(ValueReference reference, out JsonNode? value)
    {
        value = null;
        var source = reference.IsInput ? default(Dot) : cells.WinnerOf(cells.Definition!.Find(reference.Task)!.Index)?.Dot;
        if (source is not { } dot) return false;
        if (_values.TryGetValue(dot, out value)) return true;
        if (!RunValues.Of(cells)(reference, out value)) return false;
        if (_values.Count == KeptMax) _values.Clear();
        _values[dot] = value;
        return true;
    }
}
