using System.Text;

namespace Swim.Cli.Live;

/// <summary>The semantic color of a piece of terminal text. Color is never the only way in which information is conveyed.</summary>
public enum Tint
{
    /// <summary>The terminal's default color.</summary>
    None,

    /// <summary>Secondary information.</summary>
    Dim,

    /// <summary>Success.</summary>
    Good,

    /// <summary>Failure.</summary>
    Bad,

    /// <summary>Work in progress.</summary>
    Busy,

    /// <summary>Something that needs attention.</summary>
    Warn,
}

/// <summary>
/// One line of terminal output that consists of colored segments, and tracks its width in columns. The segments must not contain control
/// characters.
/// </summary>
public sealed class StyledLine
{
    private readonly List<(string Text, Tint Tint)> _segments = [];

    /// <summary>The line's current width in columns.</summary>
    public int Width { get; private set; }

    /// <summary>Appends a segment.</summary>
    public StyledLine Add(string text, Tint tint = Tint.None)
    {
        _segments.Add((text, tint));
        Width += TextWidth.Of(text);
        return this;
    }

    /// <summary>Appends a segment only if all of it fits within the column limit, because a truncated number would be misleading.</summary>
    public StyledLine AddIfFits(string text, int columnsMax, Tint tint = Tint.None) =>
        Width + TextWidth.Of(text) <= columnsMax ? Add(text, tint) : this;

    /// <summary>Appends spaces up to a column, unless the line is already that wide.</summary>
    public StyledLine PadTo(int column) => column > Width ? Add(new string(' ', column - Width)) : this;

    /// <summary>
    /// Returns the line, truncated to the column limit and without trailing spaces, optionally with ANSI color sequences.
    /// </summary>
    public string ToText(int columnsMax, bool useColor)
    {
        var text = new StringBuilder();
        var remaining = columnsMax;
        var end = _segments.FindLastIndex(static segment => segment.Text.AsSpan().Trim().Length > 0);
        for (var i = 0; i <= end && remaining > 0; i++)
        {
            var visible = TextWidth.Truncate(i == end ? _segments[i].Text.TrimEnd() : _segments[i].Text, remaining);
            remaining -= TextWidth.Of(visible);
            var code = useColor ? EscapeSequenceOf(_segments[i].Tint) : "";
            text.Append(code).Append(visible).Append(code.Length > 0 ? "\u001b[0m" : "");
        }

        return text.ToString();
    }

    private static string EscapeSequenceOf(Tint tint) => tint switch
    {
        Tint.Dim => "\u001b[2m",
        Tint.Good => "\u001b[32m",
        Tint.Bad => "\u001b[31m",
        Tint.Busy => "\u001b[36m",
        Tint.Warn => "\u001b[33m",
        _ => "",
    };
}
