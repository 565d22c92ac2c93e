using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>A task in a drawing, or the workflow around all of them. Its texts come from users; each format makes them safe.</summary>
internal sealed record Box(string Id, IReadOnlyList<string> Facts) : IBox
{
    private const int ColumnsMax = 64;

    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>The tasks of the child that it runs.</summary>
    public IReadOnlyList<Box> Inner { get; init; } = [];

    /// <summary>Empty in a plan.</summary>
    public string State { get; init; } = "";

    /// <summary>When it ran, counted from the submission; null where it did not.</summary>
    public (long FromMs, long ToMs)? Time { get; init; }

    /// <summary>What a picture shows of it. XML cannot hold the two characters that are replaced here.</summary>
    public IEnumerable<string> Label => Facts.Prepend($"{Id}  {State}".TrimEnd()).Select(static line =>
        TextWidth.Cut(Printable.Line(line, 4 * ColumnsMax), ColumnsMax, "…").Replace('\uFFFE', '\uFFFD').Replace('\uFFFF', '\uFFFD'));

    public string Colour => State switch
    {
        "SUCCEEDED" => "#dcf3df",
        "FAILED" => "#fbdcdc",
        "RUNNING" or "CLAIMED" => "#dbe9fc",
        "RETRY_WAIT" => "#fdf0cd",
        "SKIPPED" or "CANCELLED" => "#e6e6e6",
        _ => "#f6f8fa",
    };

    /// <summary>The first few names, and how many more there are.</summary>
    public static string Some(IReadOnlyList<string> names, int most) =>
        string.Join(", ", names.Take(most)) + (names.Count > most ? $" and {names.Count - most} more" : "");
}
