using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// The format-independent model that <c>swim graph</c> draws. A box is a task, or the workflow that contains all tasks, and <c>Facts</c>
/// are the lines of detail below its ID. The strings come from users, so each output format must escape them.
/// </summary>
internal sealed record DiagramBox(string Id, IReadOnlyList<string> Facts) : IBox
{
    private const int ColumnsMax = 64;

    /// <summary>The IDs of the sibling boxes that this box depends on.</summary>
    public IReadOnlyList<string> After { get; init; } = [];

    /// <summary>The tasks of the workflow, or of the child workflow that this task runs.</summary>
    public IReadOnlyList<DiagramBox> Inner { get; init; } = [];

    /// <summary>The task's state, or an empty string if the graph shows a document instead of a run.</summary>
    public string State { get; init; } = "";

    /// <summary>When the task ran, in milliseconds since the workflow was submitted, or null if it didn't run.</summary>
    public (long FromMs, long ToMs)? Time { get; init; }

    /// <summary>
    /// The lines of text that DOT and SVG output show in the box. U+FFFE and U+FFFF are replaced, because XML doesn't allow them.
    /// </summary>
    public IEnumerable<string> Label => Facts.Prepend($"{Id}  {State}".TrimEnd()).Select(static line =>
        TextWidth.Truncate(Printable.Line(line, 4 * ColumnsMax), ColumnsMax, "…").Replace('\uFFFE', '\uFFFD').Replace('\uFFFF', '\uFFFD'));

    public string Color => State switch
    {
        "SUCCEEDED" => "#dcf3df",
        "FAILED" => "#fbdcdc",
        "RUNNING" or "CLAIMED" => "#dbe9fc",
        "RETRY_WAIT" => "#fdf0cd",
        "SKIPPED" or "CANCELLED" => "#e6e6e6",
        _ => "#f6f8fa",
    };

    /// <summary>Returns the first few names, followed by the number of remaining names.</summary>
    public static string SummarizeNames(IReadOnlyList<string> names, int maxCount) =>
        string.Join(", ", names.Take(maxCount)) + (names.Count > maxCount ? $" and {names.Count - maxCount} more" : "");
}
