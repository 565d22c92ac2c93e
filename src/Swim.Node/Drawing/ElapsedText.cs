using System.Globalization;

namespace Swim.Node.Drawing;

/// <summary>Formats elapsed times compactly, for the dashboard and the CLI.</summary>
internal static class ElapsedText
{
    private const long Second = 1_000;
    private const long Minute = 60 * Second;
    private const long Hour = 60 * Minute;

    /// <summary>
    /// Returns text such as <c>12 ms</c>, <c>4.2 s</c>, <c>3m 05s</c> or <c>26h 07m</c>. A negative time, which clock skew can cause, is
    /// shown as 0.
    /// </summary>
    public static string Of(long milliseconds) => Math.Max(0, milliseconds) switch
    {
        < Second and var ms => Invariant($"{ms} ms"),
        < Minute and var ms => Invariant($"{ms / 1_000}.{ms % 1_000 / 100} s"),
        < Hour and var ms => Invariant($"{ms / Minute}m {ms % Minute / Second:00}s"),
        var ms => Invariant($"{ms / Hour}h {ms % Hour / Minute:00}m"),
    };

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
