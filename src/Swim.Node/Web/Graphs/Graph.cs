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
    public bool IsCollapsed { get; init; }

    public bool IsSelected { get; init; }
}

/// <summary>
/// The layout of a task graph on the dashboard: the positions of its boxes and arrows, in pixels. Dependency layers go from left to right,
/// or from top to bottom if that would be too wide.
/// </summary>
internal sealed class Graph
{
    public const int BoxWidth = 184, BoxHeight = 54;
    private const int LayerGap = 40, Gap = 16, Margin = 8, WaypointHeight = 2, TipLength = 7;

    // A graph of this width is still readable when it is scaled down to fit the page.
    private const int FittingWidthMax = 1_560;

    public Graph(IReadOnlyList<TaskGroup> groups, IReadOnlyList<GraphBox> boxes)
    {
        var layout = new LayeredLayout(groups);
        var horizontal = Arrange(layout, groups.Count, BoxWidth, BoxHeight);
        var vertical = Arrange(layout, groups.Count, BoxHeight, BoxWidth);
        IsDownward = SizeOf(horizontal).Width > Math.Max(FittingWidthMax, SizeOf(vertical).Height);
        var bounds = IsDownward ? vertical : horizontal;
        Boxes = [.. boxes.Select((box, index) => (box, IsDownward ? new Point(bounds[index].Y, bounds[index].X) : bounds[index].Location))];
        Arrows = [.. layout.Links.Order().Select(link => PathOf(bounds[link.From], bounds[link.To], link.To < groups.Count))];
        var size = SizeOf(bounds);
        Size = IsDownward ? new Size(size.Height, size.Width) : size;
    }

    public Size Size { get; }

    /// <summary>True if the layers go from top to bottom. The view must then swap the two axes of <see cref="Arrows"/>.</summary>
    public bool IsDownward { get; }

    /// <summary>False if the graph is so wide that it must be scrolled.</summary>
    public bool Fits => Size.Width <= FittingWidthMax;

    public IReadOnlyList<(GraphBox Box, Point Position)> Boxes { get; }

    /// <summary>The arrows, as SVG path data.</summary>
    public IReadOnlyList<string> Arrows { get; }

    /// <summary>Returns the title of a group's box, such as "1,000 × resize".</summary>
    public static string TitleOf(TaskGroup group)
    {
        if (group.Tasks is [var only]) return only.Id;
        var (count, first) = (DisplayText.Number(group.Tasks.Count), group.Tasks[0]);
        var baseId = TaskGroups.BaseIdOf(first.Id);
        return group.Tasks.All(task => TaskGroups.BaseIdOf(task.Id) == baseId) ? $"{count} × {baseId}"
            : group.Tasks.All(task => task.Tool == first.Tool) ? $"{count} × {first.Tool}"
            : $"{count} tasks";
    }

    // Returns a rectangle for each box, and then for each waypoint of an arrow that crosses a layer. The layers follow each other along the
    // X axis; a downward graph swaps the axes afterward.
    private static List<Rectangle> Arrange(LayeredLayout layout, int boxCount, int length, int breadth)
    {
        return
        [
            .. layout.Offsets(BreadthOf, Gap).Select((offset, index) =>
                new Rectangle(Margin + (layout.LayerOf[index] * (length + LayerGap)), Margin + offset, length, BreadthOf(index))),
        ];

        int BreadthOf(int vertex) => vertex < boxCount ? breadth : WaypointHeight;
    }

    private static Size SizeOf(List<Rectangle> bounds) =>
        new(bounds.Max(static rectangle => rectangle.Right) + Margin, bounds.Max(static rectangle => rectangle.Bottom) + Margin);

    // An arrow curves only between layers. It ends with an arrowhead at a box, and continues straight through a waypoint.
    private static string PathOf(Rectangle from, Rectangle to, bool endsAtBox)
    {
        var (y1, y2, middle) = (from.Y + (from.Height / 2), to.Y + (to.Height / 2), (from.Right + to.X - TipLength) / 2);
        var end = endsAtBox ? $"H{to.X - 1}m-5 -4l5 4l-5 4" : $"H{to.Right}";
        return string.Create(CultureInfo.InvariantCulture, $"M{from.Right} {y1}C{middle} {y1} {middle} {y2} {to.X - TipLength} {y2}{end}");
    }
}
