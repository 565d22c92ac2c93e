namespace Swim.Core.Cells;

/// <summary>
/// Payloads from which many others differ little: the jobs of a handler repeat its document and its errors. The first few of each kind and
/// size become templates for the life of the process, so nobody has to count their users. Together they stay under 512 KiB.
/// </summary>
internal sealed class PayloadTemplates
{
    private const int SizeStep = 32;
    private const int PerSizeMax = 4;

    // A key and a few arguments take so much, so another template would be no better.
    private const int GoodDeltaBytes = 96;

    private readonly List<byte[]> _all = [];
    private readonly Dictionary<(CellKind Kind, int Size), List<byte>> _numbers = [];
    private byte[] _best = new byte[PayloadDelta.LengthMax];
    private byte[] _trial = new byte[PayloadDelta.LengthMax];

    /// <summary>Templates are numbered from 1.</summary>
    public byte[] this[byte number] => _all[number - 1];

    /// <summary>Returns the cell's template, or 0 if none saves much. The delta is valid until the next call.</summary>
    public byte Match(Cell cell, out ReadOnlySpan<byte> delta)
    {
        delta = default;
        var payload = cell.PayloadBytes;
        if (payload.Length is <= CellRow.PayloadBytesMax or > PayloadDelta.LengthMax || !IsRepetitive(cell)) return 0;

        var key = (cell.Key.Kind, payload.Length / SizeStep);
        if (!_numbers.TryGetValue(key, out var numbers)) _numbers[key] = numbers = [];
        var (best, length) = ((byte)0, payload.Length / 4 * 3);
        foreach (var number in numbers)
        {
            if (PayloadDelta.Write(payload, this[number], _trial.AsSpan(0, length)) is not (>= 0 and var written)) continue;
            (_best, _trial) = (_trial, _best);
            (best, length) = (number, written);
            delta = _best.AsSpan(0, length);
            if (length <= GoodDeltaBytes) return best;
        }

        if (numbers.Count == PerSizeMax || _all.Count == byte.MaxValue) return best;
        _all.Add(payload);
        numbers.Add((byte)_all.Count);
        return best;
    }

    private static bool IsRepetitive(Cell cell) => cell.Key.Kind is CellKind.Definition or CellKind.Status or CellKind.AttemptEnd;
}
