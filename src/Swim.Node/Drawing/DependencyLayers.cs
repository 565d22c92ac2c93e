namespace Swim.Node.Drawing;

/// <summary>A box in a task graph, which represents a task or a group of tasks.</summary>
internal interface IBox
{
    string Id { get; }

    /// <summary>The IDs of the sibling boxes that this box depends on.</summary>
    IReadOnlyList<string> After { get; }
}

/// <summary>
/// Computes the arrows between sibling boxes of a task graph, and the layer of each box. A box's layer is the length of the longest
/// dependency chain that leads to it, so boxes without dependencies are in layer 0. Boxes are identified by their index.
/// </summary>
internal sealed class DependencyLayers
{
    private readonly int[] _layers;

    public DependencyLayers(IReadOnlyList<IBox> boxes)
    {
        var indexesById = boxes.Index().ToLookup(static box => box.Item.Id, static box => box.Index, StringComparer.Ordinal);
        Arrows = [.. boxes.SelectMany((box, to) => box.After.Distinct().SelectMany(id => indexesById[id]).Select(from => (from, to)))];
        Next = Arrows.ToLookup(static arrow => arrow.From, static arrow => arrow.To);
        Previous = Arrows.ToLookup(static arrow => arrow.To, static arrow => arrow.From);
        _layers = new int[boxes.Count];
        AssignLayers();
    }

    public IReadOnlyList<(int From, int To)> Arrows { get; }

    public ILookup<int, int> Next { get; }

    public ILookup<int, int> Previous { get; }

    public int this[int box] => _layers[box];

    private void AssignLayers()
    {
        var unvisited = _layers.Select((_, box) => Previous[box].Count()).ToArray();
        var ready = new Queue<int>(Enumerable.Range(0, unvisited.Length).Where(box => unvisited[box] == 0));
        while (ready.TryDequeue(out var box))
        {
            foreach (var next in Next[box])
            {
                _layers[next] = Math.Max(_layers[next], _layers[box] + 1);
                if (--unvisited[next] == 0) ready.Enqueue(next);
            }
        }
    }
}
