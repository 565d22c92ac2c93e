namespace Swim.Node.Drawing;

/// <summary>Something in a drawing of tasks.</summary>
internal interface IBox
{
    string Id { get; }

    /// <summary>The IDs of the boxes beside it that it waits for.</summary>
    IReadOnlyList<string> After { get; }
}

/// <summary>
/// The arrows between boxes that lie side by side, and the step of each box: the longest chain that leads to it, from 0.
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
