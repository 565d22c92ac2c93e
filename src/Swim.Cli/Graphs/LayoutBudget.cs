namespace Swim.Cli.Graphs;

/// <summary>
/// Limits the size of an SVG graph, because the time to lay it out grows with the square of its size. A vertex is a task, or a waypoint of
/// an arrow that crosses a layer.
/// </summary>
internal sealed class LayoutBudget
{
    private const int VerticesMax = 4_000, ArrowsMax = 8_000;
    private int _vertices, _arrows;

    public void Charge(int vertices, int arrows)
    {
        if ((_vertices += vertices) > VerticesMax || (_arrows += arrows) > ArrowsMax)
            throw new BadInputException($"An SVG is limited to {VerticesMax} tasks and {ArrowsMax} arrows; a long arrow counts as a task "
                + "in each layer that it crosses. Use --as dot or --as text.");
    }
}
