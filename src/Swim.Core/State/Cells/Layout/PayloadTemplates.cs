namespace Swim.Core.Cells;

/// <summary>
/// Payloads from which many others differ little: the jobs of a handler repeat its document, errors and stack traces. The first few of
/// each kind and size that are seen to repeat become templates for the life of the process, so nobody has to count their users. Together
/// they take about 1 MiB at most.
/// </summary>
internal sealed class PayloadTemplates
{
    // Each doubling of the length has eight sizes. So a kind has at most 212 templates, and their numbers fit a byte.
    private const int SizeBits = 3;
    private const int PerSizeMax = 4;

    // A key and a few arguments take so much, so another template would be no better.
    private const int GoodDeltaBytes = 96;

    // A candidate is compared with so many payloads, since the jobs of several handlers may alternate.
    private const int TrialsMax = 16;

    private readonly Dictionary<CellKind, List<byte[]>> _byKind = [];
    private readonly Dictionary<(CellKind Kind, int Size), SizeClass> _sizes = [];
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
        if (!_sizes.TryGetValue(key, out var size)) _sizes[key] = size = new SizeClass();
        var (best, length) = ((byte)0, payload.Length / 4 * 3);
        foreach (var number in size.Numbers)
        {
            if (PayloadDelta.Write(payload, this[key.Kind, number], _trial.AsSpan(0, length)) is not (>= 0 and var written)) continue;
            (_best, _trial) = (_trial, _best);
            (best, length) = (number, written);
            delta = _best.AsSpan(0, length);
            if (length <= GoodDeltaBytes) return best;
        }

        // A payload that is mostly like a template leaves the free places to other handlers.
        if (size.Numbers.Count == PerSizeMax || length <= payload.Length / 8) return best;
        if (!MatchesCandidate(size, cell, deltaBytesMax: best == 0 ? length : length / 2)) return best;
        if (!_byKind.TryGetValue(key.Kind, out var all)) _byKind[key.Kind] = all = [];
        all.Add(payload);
        size.Numbers.Add((byte)all.Count);
        return best;
    }

    // Without this test, payloads that only one workflow has could take all places, and a backlog would grow with a restart.
    private bool MatchesCandidate(SizeClass size, Cell cell, int deltaBytesMax)
    {
        if (size is not { TrialsLeft: > 0, Candidate: { } candidate })
        {
            size.Candidate = cell;
            size.TrialsLeft = TrialsMax;
            return false;
        }

        if (cell.Key.Workflow == candidate.Key.Workflow) return false;
        var matches = PayloadDelta.Write(cell.PayloadBytes, candidate.PayloadBytes, _trial.AsSpan(0, deltaBytesMax)) >= 0;
        size.TrialsLeft = matches ? 0 : size.TrialsLeft - 1;
        return matches;
    }

    private static bool IsRepetitive(Cell cell) =>
        cell.Key.Kind is CellKind.Definition or CellKind.Status or CellKind.AttemptEnd or CellKind.LogPage;

    private sealed class SizeClass
    {
        public List<byte> Numbers { get; } = [];

        public Cell? Candidate { get; set; }

        public int TrialsLeft { get; set; }
    }
}
