using Sugiyama;

namespace Swim.Node.Drawing;

/// <summary>
/// Arrows cut into links from one step to the next. Where an arrow passes a step it gets a place of its own, so it crosses no box. Arrows
/// from one box, or to one box, share these places. The first places are the boxes.
/// </summary>
internal sealed class Lanes
{
    private const int AnyDepth = 16;

    private readonly Dictionary<(int Box, int Step), int> _passages = [];
    private readonly Steps _steps;
    private readonly Action? _onPassage;

    /// <summary><paramref name="onPassage"/> is told of each place that an arrow takes, and may throw where they are too many.</summary>
    public Lanes(IReadOnlyList<IBox> boxes, Action? onPassage = null)
    {
        (_steps, _onPassage) = (new Steps(boxes), onPassage);
        StepOf = [.. boxes.Select((_, box) => _steps[box])];
        foreach (var (from, to) in _steps.Arrows) Add(from, to);
    }

    /// <summary>By place.</summary>
    public List<int> StepOf { get; }

    public HashSet<(int From, int To)> Links { get; } = [];

    /// <summary>
    /// Where each place begins across its step, from 0. The layout library orders and spaces each step. Its routes are not used, because
    /// they run through boxes. Its time grows with the square of the number of places.
    /// </summary>
    public int[] Offsets(Func<int, int> breadthOf, int gap)
    {
        var nodes = StepOf.Select((_, place) => new LayoutNode($"{place}", breadthOf(place), AnyDepth)).ToList();
        var edges = Links.Order().Select(static link => new LayoutEdge($"{link.From}", $"{link.To}")).ToList();
        var options = new LayoutOptions { NodeSpacing = gap, SeparateComponents = false };
        var wished = SugiyamaLayout.Compute(new LayoutGraph(LayoutDirection.TD, nodes, edges, []), options).Nodes
            .ToDictionary(static node => node.Id, static node => node.X);
        var least = wished.Values.Min();
        int[] offsets = [.. nodes.Select(node => (int)(wished[node.Id] - least))];
        foreach (var step in Enumerable.Range(0, offsets.Length).GroupBy(place => StepOf[place]))
        {
            var free = 0;
            foreach (var place in step.OrderBy(place => offsets[place]))
            {
                offsets[place] = Math.Max(free, offsets[place]);
                free = offsets[place] + breadthOf(place) + gap;
            }
        }

        return offsets;
    }

    private void Add(int from, int to)
    {
        var owner = _steps.Next[from].Count() >= _steps.Previous[to].Count() ? from : to;
        while (StepOf[from] + 1 < StepOf[to])
        {
            var next = Passage(owner, StepOf[from] + 1);
            Links.Add((from, next));
            from = next;
        }

        Links.Add((from, to));
    }

    private int Passage(int owner, int step)
    {
        if (!_passages.TryAdd((owner, step), StepOf.Count)) return _passages[(owner, step)];
        _onPassage?.Invoke();
        StepOf.Add(step);
        return StepOf.Count - 1;
    }
}
