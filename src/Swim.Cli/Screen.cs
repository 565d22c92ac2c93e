namespace Swim.Cli;

/// <summary>The size of a terminal window, in characters.</summary>
/// <param name="Columns">The width, which is at least 1.</param>
/// <param name="Rows">The height, which is at least 1.</param>
public readonly record struct ScreenSize(int Columns, int Rows);

/// <summary>
/// The capabilities of an interactive terminal. Commands use them to choose between live, colored output and plain lines.
/// </summary>
/// <param name="Size">Returns the current size, which changes when the window is resized.</param>
/// <param name="IsPlain">True if the output must be plain lines, without colors or redrawing.</param>
/// <param name="IsUnicode">True if the terminal can display non-ASCII characters.</param>
public sealed record Screen(Func<ScreenSize> Size, bool IsPlain, bool IsUnicode)
{
    private static readonly string[] LocaleVariables = ["LC_ALL", "LC_CTYPE", "LANG"];

    /// <summary>
    /// Detects the capabilities from environment variables. The terminal is plain if NO_COLOR is not empty, or if TERM is <c>dumb</c> or
    /// missing. It supports Unicode if the locale is UTF-8, except on the Linux console, which has a font with few glyphs.
    /// </summary>
    public static Screen Detect(Func<ScreenSize> size, Func<string, string?> environment)
    {
        var term = environment("TERM") ?? "";
        var isPlain = term is "" or "dumb" || !string.IsNullOrEmpty(environment("NO_COLOR"));
        return new Screen(size, isPlain, term != "linux" && IsUtf8(environment));
    }

    // As POSIX specifies, the first variable that is set determines the locale.
    private static bool IsUtf8(Func<string, string?> environment)
    {
        var locale = LocaleVariables.Select(environment).FirstOrDefault(static value => !string.IsNullOrEmpty(value)) ?? "";
        return locale.Contains("UTF-8", StringComparison.OrdinalIgnoreCase) || locale.Contains("UTF8", StringComparison.OrdinalIgnoreCase);
    }
}
