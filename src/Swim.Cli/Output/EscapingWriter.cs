using System.Text;
using Swim.Node.Observability;

namespace Swim.Cli.Output;

/// <summary>
/// A writer that escapes control characters, so that untrusted text can't send escape sequences to the terminal. All command output passes
/// through it, as a safety net for text that wasn't sanitized with <see cref="Printable"/>. It uses JSON escapes, so JSON output keeps its
/// value.
/// </summary>
public sealed class EscapingWriter(TextWriter inner) : TextWriter
{
    /// <inheritdoc/>
    public override Encoding Encoding => inner.Encoding;

    /// <inheritdoc/>
    public override IFormatProvider FormatProvider => inner.FormatProvider;

    private TextWriter Inner => inner;

    /// <summary>Returns the underlying writer, for code that draws with escape sequences and has already sanitized its text.</summary>
    public static TextWriter Unwrap(TextWriter writer) => (writer as EscapingWriter)?.Inner ?? writer;

    /// <inheritdoc/>
    public override void Write(char value) => Write(value.ToString());

    /// <inheritdoc/>
    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    /// <inheritdoc/>
    public override void Write(string? value) => inner.Write(ControlCharacters.Escape(value ?? ""));

    /// <inheritdoc/>
    public override void WriteLine() => inner.WriteLine();

    /// <inheritdoc/>
    public override void WriteLine(string? value) => inner.WriteLine(ControlCharacters.Escape(value ?? ""));

    // The base class would write the text and the line break separately, on another thread.
    /// <inheritdoc/>
    public override Task WriteLineAsync(string? value) => inner.WriteLineAsync(ControlCharacters.Escape(value ?? ""));

    /// <inheritdoc/>
    public override void Flush() => inner.Flush();

    /// <inheritdoc/>
    public override Task FlushAsync() => inner.FlushAsync();
}
