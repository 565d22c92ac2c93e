namespace Swim.Chaos;

/// <summary>How the plays of one of the <see cref="Stories"/> ended.</summary>
/// <param name="Held">All that was expected happened.</param>
/// <param name="Excused">Something else happened, which the manual allows in a partition, and there was one.</param>
/// <param name="Broken">A promise was broken. Must be 0.</param>
internal sealed record StoryVerdict(int Held, int Excused, int Broken)
{
    /// <summary>By name, from a file with what the stories have printed.</summary>
    public static Dictionary<string, StoryVerdict> Read(string plays) => File.ReadLines(plays)
        .Select(static line => line.Split(' '))
        .GroupBy(static words => words[0], static words => words[1])
        .ToDictionary(static ends => ends.Key, Of);

    private static StoryVerdict Of(IEnumerable<string> ends)
    {
        var counts = ends.CountBy(static end => end).ToDictionary();
        return new(counts.GetValueOrDefault("held"), counts.GetValueOrDefault("excused"), counts.GetValueOrDefault("broken"));
    }
}
