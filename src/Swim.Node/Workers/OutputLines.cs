using Swim.Core.Contract;

namespace Swim.Node.Workers;

/// <summary>Tells what is added to a program's output, in whole lines where they fit into a log entry. Disposing tells the rest.</summary>
internal sealed class OutputLines(MemoryStream output, Action<string> tell) : IDisposable
{
    // A byte that is no UTF-8 is shown as four.
    private const int PieceBytesMax = LogEntry.TextBytesMax / 4;

    private int _told;

    private ReadOnlySpan<byte> Rest => output.GetBuffer().AsSpan(_told, (int)output.Length - _told);

    /// <summary>The last <paramref name="keep"/> bytes wait: they may turn out to be a secret.</summary>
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
        // Not in the middle of a character.
        var start = rest[..PieceBytesMax].LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF);
        return start > 0 ? start : PieceBytesMax;
    }

    private void TellNext(int length)
    {
        tell(OutputText.WithoutLineEnd(OutputText.Of(Rest[..length])));
        _told += length;
    }
}
