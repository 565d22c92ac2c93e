using Swim.Node.Drawing;

namespace Swim.Cli.Output;

/// <summary>How long something took, for people.</summary>
public static class Elapsed
{
    /// <summary>As the web page writes it: <c>12 ms</c>, <c>4.2 s</c>, <c>3m 05s</c> or <c>26h 07m</c>.</summary>
    public static string Text(long milliseconds) => ElapsedText.Of(milliseconds);
}
