using Swim.Core.Contract;

namespace Swim.Node.Workers;

/// <summary>
/// Reports a program's output for the task's log as that output grows, in whole lines if they fit in a log entry. Disposing of the instance
/// reports the rest.
/// </summary>
internal sealed class OutputLines(MemoryStream output, Action<string> tell) : IDisposable
{
    // Each byte that isn't valid UTF-8 is shown as four characters.
    private const int PieceBytesMax = LogEntry.TextBytesMax / 4;

    private int _told;

    private ReadOnlySpan<byte> Rest => output.GetBuffer().AsSpan(_told, (int)output.Length - _told);

    /// <summary>
    /// Reports the complete lines. The last <paramref name="keep"/> bytes are held back, because they may be the start of a secret that
    /// must be masked.
    /// </summary>
    public void Tell(int keep)
    {
        while (NextLength(Rest[..Math.Max(0, Rest.Length - keep)]) is > 0 and var length) TellNext(length);
    }

    public void Dispose()
    {
        if (!Rest.IsEmpty) TellNext(Rest.Length);
    }

    private static int NextLength(ReadOnlySpan<byte> rest)
    {
        var lines = rest[..Math.Min(rest.Length, PieceBytesMax)].LastIndexOf((byte)'\n') + 1;
        if (lines > 0 || rest.Length <= PieceBytesMax) return lines;
        // Don't split a multibyte character.
        var start = rest[..PieceBytesMax].LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF);
        return start > 0 ? start : PieceBytesMax;
    }

    private void TellNext(int length)
    {
        tell(OutputText.WithoutLineEnd(OutputText.Of(Rest[..length])));
        _told += length;
    }
}
