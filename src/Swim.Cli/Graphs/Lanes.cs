namespace Swim.Cli.Graphs;

/// <summary>
/// Arrows cut into links from one step to the next. Where an arrow passes a step it gets a place of its own, so it crosses no box. Arrows
/// from one box, or to one box, share these places. The first places are the boxes.
/// </summary>
internal sealed class Lanes
{
    private readonly Dictionary<(int Box, int Step), int> _passages = [];
    private readonly Steps _steps;
    private readonly PictureRoom _room;

    public Lanes(IReadOnlyList<Box> boxes, PictureRoom room)
    {
        room.Take(boxes.Count, boxes.Sum(static box => box.After.Count));
        (_steps, _room) = (new Steps(boxes), room);
        StepOf = [.. boxes.Select((_, box) => _steps[box])];
        foreach (var (from, to) in _steps.Arrows) Add(from, to);
    }

    /// <summary>By place.</summary>
    public List<int> StepOf { get; }

    public HashSet<(int From, int To)> Links { get; } = [];

    private void Add(int from, int to)
    {
        var owner = _steps.Next[from].Count() >= _steps.Previous[to].Count() ? from : to;
        while (StepOf[from] + 1 < StepOf[to])
        {
            var next = Passage(owner, StepOf[from] + 1);
            Links.Add((from, next));
            from = next;
        }

        Links.Add((from, to));
    }

    private int Passage(int owner, int step)
    {
        if (!_passages.TryAdd((owner, step), StepOf.Count)) return _passages[(owner, step)];
        _room.Take(1, 0);
        StepOf.Add(step);
        return StepOf.Count - 1;
    }
}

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
