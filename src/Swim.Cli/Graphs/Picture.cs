using System.Drawing;
using Swim.Cli.Live;
using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// The pixel layout of one box of an SVG graph: its size, and the positions of the boxes inside it, relative to its top-left corner. The
/// inner boxes are arranged in dependency layers from top to bottom.
/// </summary>
internal sealed class Picture
{
    public const int Margin = 12, LineHeight = 16;
    private const int StepGap = 44, Gap = 20;
    private const double ColumnWidth = 7.3;

    public Picture(Box box, PictureRoom room)
    {
        room.Take(box.Inner.Count, box.Inner.Sum(static inner => inner.After.Count));
        (Box, Lines, Lanes) = (box, [.. box.Label], new Lanes(box.Inner, () => room.Take(1, 0)));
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

    /// <summary>
    /// The rectangle of each vertex of <see cref="Lanes"/>: first the inner boxes, then the waypoints of arrows that cross layers. Each
    /// rectangle is as high as its layer.
    /// </summary>
    public IReadOnlyList<Rectangle> Places { get; }

    public Size Size { get; }

    public Size SizeOf(int place) => place < Inner.Count ? Inner[place].Size : new Size(2, 0);

    private Rectangle[] Place(int top)
    {
        var (lefts, places) = (Lanes.Offsets(place => SizeOf(place).Width, Gap), new Rectangle[Lanes.StepOf.Count]);
        foreach (var step in Enumerable.Range(0, places.Length).GroupBy(place => Lanes.StepOf[place]).OrderBy(static step => step.Key))
        {
            var height = step.Max(place => SizeOf(place).Height);
            foreach (var place in step) places[place] = new Rectangle(Margin + lefts[place], top, SizeOf(place).Width, height);
            top += height + StepGap;
        }

        return places;
    }
}
