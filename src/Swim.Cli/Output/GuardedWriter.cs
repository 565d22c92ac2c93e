using System.Text;
using Swim.Node.Observability;

namespace Swim.Cli.Output;

/// <summary>
/// All that commands print passes here, so no text from elsewhere can steer a terminal, even where a command has not made it
/// <see cref="Printable"/>. What is replaced becomes an escape of JSON: output for programs keeps its value.
/// </summary>
public sealed class GuardedWriter(TextWriter inner) : TextWriter
{
    /// <inheritdoc/>
    public override Encoding Encoding => inner.Encoding;

    /// <inheritdoc/>
    public override IFormatProvider FormatProvider => inner.FormatProvider;

    private TextWriter Inner => inner;

    /// <summary>For those who draw, and have made their texts printable.</summary>
    public static TextWriter Unguarded(TextWriter writer) => (writer as GuardedWriter)?.Inner ?? writer;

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

    // The base class would write a line in two parts, on another thread.
    /// <inheritdoc/>
    public override Task WriteLineAsync(string? value) => inner.WriteLineAsync(ControlCharacters.Escape(value ?? ""));

    /// <inheritdoc/>
    public override void Flush() => inner.Flush();

    /// <inheritdoc/>
    public override Task FlushAsync() => inner.FlushAsync();
}
