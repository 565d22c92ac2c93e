using System.Drawing;
using System.Globalization;
using Swim.Node.Drawing;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Graphs;

/// <summary>
/// The content of one box in a dashboard graph. <c>Link</c> is the URL that a click opens, or null in the graph of a document that hasn't
/// run.
/// </summary>
internal sealed record GraphBox(string Title, string Detail, Look Look, string? Link)
{
    /// <summary>True if the box represents several tasks.</summary>
    public bool IsFolded { get; init; }

    public bool IsChosen { get; init; }
}

/// <summary>
/// The layout of a task graph on the dashboard: the positions of its boxes and arrows, in pixels. Dependency layers go from left to right,
/// or from top to bottom if that would be too wide.
/// </summary>
internal sealed class Graph
{
    public const int BoxWidth = 184, BoxHeight = 54;
    private const int StepGap = 40, Gap = 16, Margin = 8, PassageHeight = 2, TipLength = 7;

    // A graph of this width is still readable when it is scaled down to fit the page.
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

    /// <summary>True if the layers go from top to bottom. The view must then swap the two axes of <see cref="Arrows"/>.</summary>
    public bool IsDownward { get; }

    /// <summary>False if the graph is so wide that it must be scrolled.</summary>
    public bool Fits => Size.Width <= FittingWidthMax;

    public IReadOnlyList<(GraphBox Box, Point At)> Boxes { get; }

    /// <summary>The arrows, as SVG path data.</summary>
    public IReadOnlyList<string> Arrows { get; }

    /// <summary>Returns the title of a group's box, such as "1,000 × resize".</summary>
    public static string TitleOf(TaskGroup group)
    {
        if (group.Tasks is [var only]) return only.Id;
        var (count, first) = (Texts.Number(group.Tasks.Count), group.Tasks[0]);
        var stem = TaskGroups.StemOf(first.Id);
        return group.Tasks.All(task => TaskGroups.StemOf(task.Id) == stem) ? $"{count} × {stem}"
            : group.Tasks.All(task => task.Tool == first.Tool) ? $"{count} × {first.Tool}"
            : $"{count} tasks";
    }

    // Returns a rectangle for each box, and then for each waypoint of an arrow that crosses a layer. The layers follow each other along the
    // X axis; a downward graph swaps the axes afterward.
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

    // An arrow curves only between layers. It ends with an arrowhead at a box, and continues straight through a waypoint.
    private static string PathOf(Rectangle from, Rectangle to, bool endsAtBox)
    {
        var (y1, y2, middle) = (from.Y + (from.Height / 2), to.Y + (to.Height / 2), (from.Right + to.X - TipLength) / 2);
        var end = endsAtBox ? $"H{to.X - 1}m-5 -4l5 4l-5 4" : $"H{to.Right}";
        return string.Create(CultureInfo.InvariantCulture, $"M{from.Right} {y1}C{middle} {y1} {middle} {y2} {to.X - TipLength} {y2}{end}");
    }
}
