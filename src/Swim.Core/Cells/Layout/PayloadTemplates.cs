namespace Swim.Core.Cells;

/// <summary>
/// Payloads from which many others differ little: the jobs of a handler repeat its document, errors and stack traces. The first few of
/// each kind and size become templates for the life of the process, so nobody has to count their users. Together they stay under 1 MiB.
/// </summary>
internal sealed class PayloadTemplates
{
    // Each doubling of the length has eight sizes. So a kind has at most 212 templates, and their numbers fit a byte.
    private const int SizeBits = 3;
    private const int PerSizeMax = 4;

    // A key and a few arguments take so much, so another template would be no better.
    private const int GoodDeltaBytes = 96;

    private readonly Dictionary<CellKind, List<byte[]>> _byKind = [];
    private readonly Dictionary<(CellKind Kind, int Size), List<byte>> _numbers = [];
    private byte[] _best = new byte[PayloadDelta.LengthMax];
    private byte[] _trial = new byte[PayloadDelta.LengthMax];

    /// <summary>The templates of a kind are numbered from 1.</summary>
    public byte[] this[CellKind kind, byte number] => _byKind[kind][number - 1];

    /// <summary>Returns the cell's template, or 0 if none saves much. The delta is valid until the next call.</summary>
    public byte Match(Cell cell, out ReadOnlySpan<byte> delta)
    {
        delta = default;
        var payload = cell.PayloadBytes;
        if (payload.Length is <= CellRow.PayloadBytesMax or > PayloadDelta.LengthMax || !IsRepetitive(cell)) return 0;

        var shift = int.Log2(payload.Length) - SizeBits;
        var key = (cell.Key.Kind, payload.Length >> shift << shift);
        if (!_numbers.TryGetValue(key, out var numbers)) _numbers[key] = numbers = [];
        var (best, length) = ((byte)0, payload.Length / 4 * 3);
        foreach (var number in numbers)
        {
            if (PayloadDelta.Write(payload, this[key.Kind, number], _trial.AsSpan(0, length)) is not (>= 0 and var written)) continue;
            (_best, _trial) = (_trial, _best);
            (best, length) = (number, written);
            delta = _best.AsSpan(0, length);
            if (length <= GoodDeltaBytes) return best;
        }

        // A payload that is mostly like a template leaves the free places to other handlers.
        if (numbers.Count == PerSizeMax || length <= payload.Length / 8) return best;
        if (!_byKind.TryGetValue(key.Kind, out var all)) _byKind[key.Kind] = all = [];
        all.Add(payload);
        numbers.Add((byte)all.Count);
        return best;
    }

    private static bool IsRepetitive(Cell cell) =>
        cell.Key.Kind is CellKind.Definition or CellKind.Status or CellKind.AttemptEnd or CellKind.LogPage;
}
