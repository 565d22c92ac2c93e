using Swim.Node.Drawing;

namespace Swim.Cli.Output;

/// <summary>Formats durations for text output.</summary>
public static class Elapsed
{
    /// <summary>Uses the same format as the dashboard: <c>12 ms</c>, <c>4.2 s</c>, <c>3m 05s</c> or <c>26h 07m</c>.</summary>
    public static string Text(long milliseconds) => ElapsedText.Of(milliseconds);
}
