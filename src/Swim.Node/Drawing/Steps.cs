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
internal sealed class Steps
{
    private readonly int[] _steps;

    public Steps(IReadOnlyList<IBox> boxes)
    {
        var places = boxes.Index().ToLookup(static box => box.Item.Id, static box => box.Index, StringComparer.Ordinal);
        Arrows = [.. boxes.SelectMany((box, to) => box.After.Distinct().SelectMany(id => places[id]).Select(from => (from, to)))];
        Next = Arrows.ToLookup(static arrow => arrow.From, static arrow => arrow.To);
        Previous = Arrows.ToLookup(static arrow => arrow.To, static arrow => arrow.From);
        _steps = new int[boxes.Count];
        Count();
    }

    public IReadOnlyList<(int From, int To)> Arrows { get; }

    public ILookup<int, int> Next { get; }

    public ILookup<int, int> Previous { get; }

    public int this[int box] => _steps[box];

    private void Count()
    {
        var open = _steps.Select((_, box) => Previous[box].Count()).ToArray();
        var ready = new Queue<int>(Enumerable.Range(0, open.Length).Where(box => open[box] == 0));
        while (ready.TryDequeue(out var box))
        {
            foreach (var next in Next[box])
            {
                _steps[next] = Math.Max(_steps[next], _steps[box] + 1);
                if (--open[next] == 0) ready.Enqueue(next);
            }
        }
    }
}
