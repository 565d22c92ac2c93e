using Sugiyama;

namespace Swim.Node.Drawing;

/// <summary>
/// Lays out a task graph in layers (the Sugiyama method), for the dashboard and <c>swim graph</c>. Each arrow is split into links between
/// adjacent layers. Where an arrow crosses a layer, it gets a waypoint, so that it doesn't run through a box. Arrows from the same box, or
/// to the same box, share waypoints.
/// </summary>
/// <remarks>A vertex is a box or a waypoint. Vertices are numbered with the boxes first.</remarks>
internal sealed class Lanes
{
    private const int AnyDepth = 16;

    private readonly Dictionary<(int Box, int Step), int> _passages = [];
    private readonly Steps _steps;
    private readonly Action? _onPassage;

    /// <summary>
    /// Splits the arrows into links. <paramref name="onPassage"/> is called for each new waypoint, and can throw to enforce a limit.
    /// </summary>
    public Lanes(IReadOnlyList<IBox> boxes, Action? onPassage = null)
    {
        (_steps, _onPassage) = (new Steps(boxes), onPassage);
        StepOf = [.. boxes.Select((_, box) => _steps[box])];
        foreach (var (from, to) in _steps.Arrows) Add(from, to);
    }

    /// <summary>The layer of each vertex.</summary>
    public List<int> StepOf { get; }

    public HashSet<(int From, int To)> Links { get; } = [];

    /// <summary>
    /// Returns the position of each vertex within its layer, starting at 0. The layout library orders and spaces the vertices, but its edge
    /// routes aren't used, because they run through boxes. Its running time is quadratic in the number of vertices.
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
        // The waypoints belong to the end that has more arrows, so that a fan-out or a fan-in is drawn as one bundle.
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
