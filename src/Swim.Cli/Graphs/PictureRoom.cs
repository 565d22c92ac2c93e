namespace Swim.Cli.Graphs;

/// <summary>The limits of one picture. The time of a layout grows with the square of its size.</summary>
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
