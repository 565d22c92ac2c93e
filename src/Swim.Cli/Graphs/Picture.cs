using System.Drawing;
using Sugiyama;
using Swim.Cli.Live;

namespace Swim.Cli.Graphs;

/// <summary>
/// A box with its size, and the places of what is in it, in pixels from its own corner. Steps go from top to bottom. The layout library
/// orders and spaces each step. Its routes are not used, because they run through boxes.
/// </summary>
internal sealed class Picture
{
    public const int Margin = 12, LineHeight = 16;
    private const int StepGap = 44, Gap = 20;
    private const double ColumnWidth = 7.3;

    public Picture(Box box, PictureRoom room)
    {
        (Box, Lines, Lanes) = (box, [.. box.Label], new Lanes(box.Inner, room));
        Inner = [.. box.Inner.Select(inner => new Picture(inner, room))];
        var label = new Size((int)(Lines.Max(TextWidth.Of) * ColumnWidth) + 2 * Margin, Lines.Count * LineHeight + 2 * Margin);
        Places = Inner.Count == 0 ? [] : Place(label.Height);
        Size = Places.Aggregate(label, static (size, place) =>
            new Size(Math.Max(size.Width, place.Right + Margin), Math.Max(size.Height, place.Bottom + Margin)));
    }

    public Box Box { get; }

    public IReadOnlyList<string> Lines { get; }

    public IReadOnlyList<Picture> Inner { get; }

    public Lanes Lanes { get; }

    /// <summary>For each place of <see cref="Lanes"/>. Each is as high as its step.</summary>
    public IReadOnlyList<Rectangle> Places { get; }

    public Size Size { get; }

    public Size SizeOf(int place) => place < Inner.Count ? Inner[place].Size : new Size(2, 0);

    private Rectangle[] Place(int top)
    {
        var (lefts, places) = (Lefts(), new Rectangle[Lanes.StepOf.Count]);
        foreach (var step in Enumerable.Range(0, places.Length).GroupBy(place => Lanes.StepOf[place]).OrderBy(static step => step.Key))
        {
            var (height, free) = (step.Max(place => SizeOf(place).Height), Margin);
            foreach (var place in step.OrderBy(place => lefts[place]))
            {
                places[place] = new Rectangle(Math.Max(free, Margin + lefts[place]), top, SizeOf(place).Width, height);
                free = places[place].Right + Gap;
            }

            top += height + StepGap;
        }

        return places;
    }

    private int[] Lefts()
    {
        var nodes = Lanes.StepOf.Select((_, place) => new LayoutNode($"{place}", SizeOf(place).Width, LineHeight)).ToList();
        var edges = Lanes.Links.Order().Select(static link => new LayoutEdge($"{link.From}", $"{link.To}")).ToList();
        var options = new LayoutOptions { NodeSpacing = Gap, SeparateComponents = false };
        var lefts = SugiyamaLayout.Compute(new LayoutGraph(LayoutDirection.TD, nodes, edges, []), options).Nodes
            .ToDictionary(static node => node.Id, static node => node.X);
        var least = lefts.Values.Min();
        return [.. nodes.Select(node => (int)(lefts[node.Id] - least))];
    }
}
