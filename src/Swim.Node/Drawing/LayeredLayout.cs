using Sugiyama;

namespace Swim.Node.Drawing;

/// <summary>
/// Lays out a task graph in layers (the Sugiyama method), for the dashboard and <c>swim graph</c>. Each arrow is split into links between
/// adjacent layers. Where an arrow crosses a layer, it gets a waypoint, so that it doesn't run through a box. Arrows from the same box, or
/// to the same box, share waypoints.
/// </summary>
/// <remarks>A vertex is a box or a waypoint. Vertices are numbered with the boxes first.</remarks>
internal sealed class LayeredLayout
{
    private const int PlaceholderDepth = 16;

    private readonly Dictionary<(int Box, int Layer), int> _waypoints = [];
    private readonly DependencyLayers _layers;
    private readonly Action? _onWaypoint;

    /// <summary>
    /// Splits the arrows into links. <paramref name="onWaypoint"/> is called for each new waypoint, and can throw to enforce a limit.
    /// </summary>
    public LayeredLayout(IReadOnlyList<IBox> boxes, Action? onWaypoint = null)
    {
        (_layers, _onWaypoint) = (new DependencyLayers(boxes), onWaypoint);
        LayerOf = [.. boxes.Select((_, box) => _layers[box])];
        foreach (var (from, to) in _layers.Arrows) AddArrow(from, to);
    }

    /// <summary>The layer of each vertex.</summary>
    public List<int> LayerOf { get; }

    public HashSet<(int From, int To)> Links { get; } = [];

    /// <summary>
    /// Returns the position of each vertex within its layer, starting at 0. The layout library orders and spaces the vertices, but its edge
    /// routes aren't used, because they run through boxes. Its running time is quadratic in the number of vertices.
    /// </summary>
    public int[] Offsets(Func<int, int> breadthOf, int gap)
    {
        var nodes = LayerOf.Select((_, vertex) => new LayoutNode($"{vertex}", breadthOf(vertex), PlaceholderDepth)).ToList();
        var edges = Links.Order().Select(static link => new LayoutEdge($"{link.From}", $"{link.To}")).ToList();
        var options = new LayoutOptions { NodeSpacing = gap, SeparateComponents = false };
        var preferred = SugiyamaLayout.Compute(new LayoutGraph(LayoutDirection.TD, nodes, edges, []), options).Nodes
            .ToDictionary(static node => node.Id, static node => node.X);
        var minX = preferred.Values.Min();
        int[] offsets = [.. nodes.Select(node => (int)(preferred[node.Id] - minX))];
        foreach (var layer in Enumerable.Range(0, offsets.Length).GroupBy(vertex => LayerOf[vertex]))
        {
            var nextFree = 0;
            foreach (var vertex in layer.OrderBy(vertex => offsets[vertex]))
            {
                offsets[vertex] = Math.Max(nextFree, offsets[vertex]);
                nextFree = offsets[vertex] + breadthOf(vertex) + gap;
            }
        }

        return offsets;
    }

    private void AddArrow(int from, int to)
    {
        // The waypoints belong to the end that has more arrows, so that a fan-out or a fan-in is drawn as one bundle.
        var sharingBox = _layers.Next[from].Count() >= _layers.Previous[to].Count() ? from : to;
        while (LayerOf[from] + 1 < LayerOf[to])
        {
            var next = GetOrAddWaypoint(sharingBox, LayerOf[from] + 1);
            Links.Add((from, next));
            from = next;
        }

        Links.Add((from, to));
    }

    private int GetOrAddWaypoint(int sharingBox, int layer)
    {
        if (!_waypoints.TryAdd((sharingBox, layer), LayerOf.Count)) return _waypoints[(sharingBox, layer)];
        _onWaypoint?.Invoke();
        LayerOf.Add(layer);
        return LayerOf.Count - 1;
    }
}
