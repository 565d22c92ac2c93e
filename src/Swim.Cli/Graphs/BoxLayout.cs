using System.Drawing;
using Swim.Cli.Live;
using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// The pixel layout of one box of an SVG graph: its size, and the positions of the boxes inside it, relative to its top-left corner. The
/// inner boxes are arranged in dependency layers from top to bottom.
/// </summary>
internal sealed class BoxLayout
{
    public const int Margin = 12, LineHeight = 16;
    private const int LayerGap = 44, Gap = 20;
    private const double ColumnWidth = 7.3;

    public BoxLayout(DiagramBox box, LayoutBudget budget)
    {
        budget.Charge(box.Inner.Count, box.Inner.Sum(static inner => inner.After.Count));
        (Box, Lines, Layers) = (box, [.. box.Label], new LayeredLayout(box.Inner, () => budget.Charge(1, 0)));
        Inner = [.. box.Inner.Select(inner => new BoxLayout(inner, budget))];
        var label = new Size((int)(Lines.Max(TextWidth.Of) * ColumnWidth) + 2 * Margin, Lines.Count * LineHeight + 2 * Margin);
        Bounds = Inner.Count == 0 ? [] : Arrange(label.Height);
        Size = Bounds.Aggregate(label, static (size, rectangle) =>
            new Size(Math.Max(size.Width, rectangle.Right + Margin), Math.Max(size.Height, rectangle.Bottom + Margin)));
    }

    public DiagramBox Box { get; }

    public IReadOnlyList<string> Lines { get; }

    public IReadOnlyList<BoxLayout> Inner { get; }

    public LayeredLayout Layers { get; }

    /// <summary>
    /// The rectangle of each vertex of <see cref="Layers"/>: first the inner boxes, then the waypoints of arrows that cross layers. Each
    /// rectangle is as high as its layer.
    /// </summary>
    public IReadOnlyList<Rectangle> Bounds { get; }

    public Size Size { get; }

    public Size SizeOf(int vertex) => vertex < Inner.Count ? Inner[vertex].Size : new Size(2, 0);

    private Rectangle[] Arrange(int top)
    {
        var (lefts, bounds) = (Layers.Offsets(vertex => SizeOf(vertex).Width, Gap), new Rectangle[Layers.LayerOf.Count]);
        foreach (var layer in Enumerable.Range(
            0, bounds.Length).GroupBy(vertex => Layers.LayerOf[vertex]).OrderBy(static layer => layer.Key))
        {
            var height = layer.Max(vertex => SizeOf(vertex).Height);
            foreach (var vertex in layer) bounds[vertex] = new Rectangle(Margin + lefts[vertex], top, SizeOf(vertex).Width, height);
            top += height + LayerGap;
        }

        return bounds;
    }
}
