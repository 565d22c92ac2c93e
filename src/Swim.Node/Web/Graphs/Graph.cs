using System.Drawing;
using System.Globalization;
using Swim.Node.Drawing;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Graphs;

/// <summary>What a box of a graph says, and where a click on it leads; nowhere in a plan.</summary>
internal sealed record GraphBox(string Title, string Detail, Look Look, string? Link)
{
    /// <summary>True where it stands for many tasks.</summary>
    public bool IsFolded { get; init; }

    public bool IsChosen { get; init; }
}

/// <summary>Boxes and arrows with their places, in pixels. Steps go from left to right, or downward where that is too wide.</summary>
internal sealed class Graph
{
    public const int BoxWidth = 184, BoxHeight = 54;
    private const int StepGap = 40, Gap = 16, Margin = 8, PassageHeight = 2, TipLength = 7;

    // A graph of this width can still be read when it is scaled down to the page.
    private const int FittingWidthMax = 1_560;

    public Graph(IReadOnlyList<TaskGroup> groups, IReadOnlyList<GraphBox> boxes)
    {
        var lanes = new Lanes(groups);
        var across = PlacesOf(lanes, groups.Count, BoxWidth, BoxHeight);
        var down = PlacesOf(lanes, groups.Count, BoxHeight, BoxWidth);
        IsDownward = SizeOf(across).Width > Math.Max(FittingWidthMax, SizeOf(down).Height);
        var places = IsDownward ? down : across;
        Boxes = [.. boxes.Select((box, at) => (box, IsDownward ? new Point(places[at].Y, places[at].X) : places[at].Location))];
        Arrows = [.. lanes.Links.Order().Select(link => PathOf(places[link.From], places[link.To], link.To < groups.Count))];
        var size = SizeOf(places);
        Size = IsDownward ? new Size(size.Height, size.Width) : size;
    }

    public Size Size { get; }

    /// <summary>True where the steps go downward. The two axes of <see cref="Arrows"/> must then be exchanged.</summary>
    public bool IsDownward { get; }

    /// <summary>False where it has to be scrolled.</summary>
    public bool Fits => Size.Width <= FittingWidthMax;

    public IReadOnlyList<(GraphBox Box, Point At)> Boxes { get; }

    /// <summary>As data of SVG paths.</summary>
    public IReadOnlyList<string> Arrows { get; }

    /// <summary>Such as "1,000 × resize".</summary>
    public static string TitleOf(TaskGroup group)
    {
        if (group.Tasks is [var only]) return only.Id;
        var (count, first) = (Texts.Number(group.Tasks.Count), group.Tasks[0]);
        var stem = TaskGroups.StemOf(first.Id);
        return group.Tasks.All(task => TaskGroups.StemOf(task.Id) == stem) ? $"{count} × {stem}"
            : group.Tasks.All(task => task.Tool == first.Tool) ? $"{count} × {first.Tool}"
            : $"{count} tasks";
    }

    // The steps follow each other on the first axis.
    private static List<Rectangle> PlacesOf(Lanes lanes, int boxes, int length, int breadth)
    {
        return
        [
            .. lanes.Offsets(BreadthOf, Gap).Select((offset, at) =>
                new Rectangle(Margin + (lanes.StepOf[at] * (length + StepGap)), Margin + offset, length, BreadthOf(at))),
        ];

        int BreadthOf(int place) => place < boxes ? breadth : PassageHeight;
    }

    private static Size SizeOf(List<Rectangle> places) =>
        new(places.Max(static place => place.Right) + Margin, places.Max(static place => place.Bottom) + Margin);

    // It bends only between steps. At a box it ends with a tip, and through a passage it goes straight on.
    private static string PathOf(Rectangle from, Rectangle to, bool endsAtBox)
    {
        var (y1, y2, middle) = (from.Y + (from.Height / 2), to.Y + (to.Height / 2), (from.Right + to.X - TipLength) / 2);
        var end = endsAtBox ? $"H{to.X - 1}m-5 -4l5 4l-5 4" : $"H{to.Right}";
        return string.Create(CultureInfo.InvariantCulture, $"M{from.Right} {y1}C{middle} {y1} {middle} {y2} {to.X - TipLength} {y2}{end}");
    }
}
