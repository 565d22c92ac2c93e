using System.Buffers;
using Swim.Core.Contract;

namespace Swim.Node.Workers;

/// <summary>
/// Reports a program's output for the task's log as that output grows, in whole lines if they fit in a log entry. Disposing of the instance
/// reports the rest.
/// </summary>
internal sealed class OutputLineReporter(MemoryStream output, Action<string> report) : IDisposable
{
    // Each byte that isn't valid UTF-8 is shown as four characters.
    private const int PieceBytesMax = LogEntry.TextBytesMax / 4;

    // A long line is split after a separator within this many bytes, because a short sensitive value can't be recognized in halves.
    private const int WordBytesMax = 16;

    private static readonly SearchValues<byte> Separators = SearchValues.Create(" \t\",;="u8);

    private int _reportedBytes;

    private ReadOnlySpan<byte> Unreported => output.GetBuffer().AsSpan(_reportedBytes, (int)output.Length - _reportedBytes);

    /// <summary>
    /// Reports the complete lines. The last <paramref name="keep"/> bytes are held back, because they may be the start of a secret that
    /// must be masked.
    /// </summary>
    public void Report(int keep)
    {
        while (NextLength(Unreported[..Math.Max(0, Unreported.Length - keep)]) is > 0 and var length) ReportNext(length);
    }

    public void Dispose()
    {
        if (!Unreported.IsEmpty) ReportNext(Unreported.Length);
    }

    private static int NextLength(ReadOnlySpan<byte> rest)
    {
        var lines = rest[..Math.Min(rest.Length, PieceBytesMax)].LastIndexOf((byte)'\n') + 1;
        if (lines > 0 || rest.Length <= PieceBytesMax) return lines;
        if (rest[(PieceBytesMax - WordBytesMax)..PieceBytesMax].LastIndexOfAny(Separators) is >= 0 and var separator)
            return PieceBytesMax - WordBytesMax + separator + 1;

        // Don't split a multibyte character.
        var start = rest[..PieceBytesMax].LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF);
        return start > 0 ? start : PieceBytesMax;
    }

    private void ReportNext(int length)
    {
        report(OutputText.WithoutLineEnd(OutputText.Of(Unreported[..length])));
        _reportedBytes += length;
    }
}
