namespace Swim.Cli.Graphs;

/// <summary>
/// Limits the size of an SVG graph, because the time to lay it out grows with the square of its size. A vertex is a task, or a waypoint of
/// an arrow that crosses a layer.
/// </summary>
internal sealed class PictureRoom
{
    private const int PlacesMax = 4_000, ArrowsMax = 8_000;
    private int _places, _arrows;

    public void Take(int places, int arrows)
    {
        if ((_places += places) > PlacesMax || (_arrows += arrows) > ArrowsMax)
            throw new BadInputException($"An SVG has room for {PlacesMax} tasks and {ArrowsMax} arrows; a long arrow counts as a task "
                + "in each step that it passes. Use --as dot or --as text.");
    }
}
