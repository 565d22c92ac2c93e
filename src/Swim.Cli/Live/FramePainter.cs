using System.Text;
using Swim.Cli.Output;

namespace Swim.Cli.Live;

/// <summary>
/// Redraws a block of lines (a frame) in place at the bottom of a terminal's output. Each frame is a single write that redraws only the
/// changed lines, so nothing flickers. Terminals that support synchronized output (DEC private mode 2026) show the frame atomically. This
/// class isn't thread-safe.
/// </summary>
/// <param name="writer">The terminal's output.</param>
/// <param name="size">Returns the terminal's current size.</param>
public sealed class FramePainter(TextWriter writer, Func<ScreenSize> size)
{
    private const string BeginSynchronized = "\u001b[?2026h";
    private const string EndSynchronized = "\u001b[?2026l";
    private const string EraseLine = "\u001b[K";
    private const string EraseBelow = "\u001b[J";

    private ScreenSize _lastSize;
    private string[] _lastLines = [];
    private int[] _lastWidths = [];

    /// <summary>Replaces the previous frame. Lines and columns that don't fit in the terminal are cut off.</summary>
    public void Paint(IReadOnlyList<StyledLine> frame)
    {
        var currentSize = size();
        var columns = Math.Max(1, currentSize.Columns - 1);
        var lines = frame.Take(Math.Max(1, currentSize.Rows - 1)).Select(line => line.ToText(columns, useColor: true)).ToArray();
        var isSameSize = currentSize == _lastSize;
        if (isSameSize && lines.AsSpan().SequenceEqual(_lastLines)) return;
        var text = new StringBuilder(BeginSynchronized).Append(MoveToFrameStart(currentSize));
        for (var i = 0; i < lines.Length; i++)
        {
            if (!isSameSize || i >= _lastLines.Length || lines[i] != _lastLines[i]) text.Append(lines[i]).Append(EraseLine);
            text.Append("\r\n");
        }

        Write(text.Append(lines.Length < _lastLines.Length || !isSameSize ? EraseBelow : "").Append(EndSynchronized));
        (_lastSize, _lastLines, _lastWidths) =
            (currentSize, lines, [.. frame.Take(lines.Length).Select(line => Math.Min(line.Width, columns))]);
    }

    /// <summary>Erases the last frame, and leaves the cursor where its first line was.</summary>
    public void Erase()
    {
        if (_lastLines.Length == 0) return;
        Write(new StringBuilder(MoveToFrameStart(size())).Append(EraseBelow));
        _lastLines = [];
    }

    // Returns the escape sequence that moves the cursor to the frame's first line. If the window has become narrower, the terminal has
    // wrapped the lines that no longer fit, so the frame takes more rows.
    private string MoveToFrameStart(ScreenSize currentSize)
    {
        if (_lastLines.Length == 0) return "";
        var columns = Math.Max(1, currentSize.Columns);
        var rows = currentSize.Columns >= _lastSize.Columns
            ? _lastLines.Length
            : _lastWidths.Sum(width => Math.Max(1, (width + columns - 1) / columns));
        return $"\r\u001b[{Math.Min(rows, Math.Max(1, currentSize.Rows - 1))}A";
    }

    private void Write(StringBuilder text)
    {
        EscapingWriter.Unwrap(writer).Write(text.ToString());
        writer.Flush();
    }
}
