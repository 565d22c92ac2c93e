namespace Swim.Core.State;

/// <summary>
/// Chooses templates, which are sample payloads from which <c>PayloadDelta</c> stores similar cell payloads as differences to save memory.
/// The jobs of one handler repeat its document, errors and stack traces, so their payloads differ very little.
/// </summary>
/// <remarks>
/// For each cell kind and size class, the first few payloads that resemble a payload of another workflow become templates. Templates are
/// kept for the life of the process, so they need no reference counts. Together they use at most about 1 MiB.
/// </remarks>
internal sealed class PayloadTemplates
{
    // Each doubling of the length has eight size classes. So a kind has at most 212 templates, and a template's number fits in a byte.
    private const int SizeBits = 3;
    private const int TemplatesPerSizeMax = 4;

    // A job's key and a few arguments take about this much, so the search for a better template stops at this size.
    private const int GoodDeltaBytes = 96;

    // A candidate is compared with this many payloads before it is replaced, because the jobs of several handlers may alternate.
    private const int TrialsMax = 16;

    // Payloads with random arguments never resemble each other more than their template. So after this many failed comparisons, only a
    // sample of the payloads that have a template is compared. The period is a prime, so that alternating handlers are all sampled.
    private const int MissesBeforeSampling = 256;
    private const int SamplingPeriod = 17;

    private readonly Dictionary<CellKind, List<byte[]>> _templatesByKind = [];
    private readonly Dictionary<(CellKind Kind, int Size), SizeClass> _sizeClasses = [];
    private byte[] _bestDelta = new byte[PayloadDelta.LengthMax];
    private byte[] _trialDelta = new byte[PayloadDelta.LengthMax];

    /// <summary>Gets a template. The templates of each kind are numbered from 1.</summary>
    public byte[] this[CellKind kind, byte number] => _templatesByKind[kind][number - 1];

    /// <summary>
    /// Returns the number of the best template for the cell, or 0 if no template saves at least a quarter. The delta is valid until the
    /// next call. The cell's payload may also become a new template.
    /// </summary>
    public byte Match(Cell cell, out ReadOnlySpan<byte> delta)
    {
        delta = default;
        var payload = cell.PayloadBytes;
        if (payload.Length is <= CellRow.PayloadBytesMax or > PayloadDelta.LengthMax || !IsRepetitive(cell)) return 0;

        var shift = int.Log2(payload.Length) - SizeBits;
        var key = (cell.Key.Kind, payload.Length >> shift << shift);
        if (!_sizeClasses.TryGetValue(key, out var sizeClass)) _sizeClasses[key] = sizeClass = new SizeClass();

        // `length` is the size of the best delta so far, and starts at the largest size that is worthwhile.
        var (best, length) = ((byte)0, payload.Length / 4 * 3);
        foreach (var number in sizeClass.TemplateNumbers)
        {
            if (PayloadDelta.Encode(payload, this[key.Kind, number], _trialDelta.AsSpan(0, length)) is not (>= 0 and var written)) continue;
            (_bestDelta, _trialDelta) = (_trialDelta, _bestDelta);
            (best, length) = (number, written);
            delta = _bestDelta.AsSpan(0, length);
            if (length <= GoodDeltaBytes) return best;
        }

        // A payload that already matches a template well doesn't become one, so that the remaining templates are left for other handlers.
        if (sizeClass.TemplateNumbers.Count == TemplatesPerSizeMax || length <= payload.Length / 8) return best;
        if (best != 0 && ++sizeClass.Misses > MissesBeforeSampling && sizeClass.Misses % SamplingPeriod != 0) return best;
        if (!MatchesCandidate(sizeClass, cell, deltaBytesMax: best == 0 ? length : length / 2)) return best;
        if (!_templatesByKind.TryGetValue(key.Kind, out var templates)) _templatesByKind[key.Kind] = templates = [];
        templates.Add(payload);
        sizeClass.Misses = 0;
        sizeClass.TemplateNumbers.Add((byte)templates.Count);
        return best;
    }

    // Returns true if the payload resembles a recent payload of another workflow. Without this test, payloads that only one workflow has
    // could take all templates, and a backlog would need more memory after a restart.
    private bool MatchesCandidate(SizeClass sizeClass, Cell cell, int deltaBytesMax)
    {
        if (sizeClass is not { TrialsLeft: > 0, Candidate: { } candidate })
        {
            sizeClass.Candidate = cell;
            sizeClass.TrialsLeft = TrialsMax;
            return false;
        }

        if (cell.Key.Workflow == candidate.Key.Workflow) return false;
        var matches = PayloadDelta.Encode(cell.PayloadBytes, candidate.PayloadBytes, _trialDelta.AsSpan(0, deltaBytesMax)) >= 0;
        sizeClass.TrialsLeft = matches ? 0 : sizeClass.TrialsLeft - 1;
        return matches;
    }

    private static bool IsRepetitive(Cell cell) =>
        cell.Key.Kind is CellKind.Definition or CellKind.Status or CellKind.AttemptEnd or CellKind.LogPage;

    private sealed class SizeClass
    {
        public List<byte> TemplateNumbers { get; } = [];

        /// <summary>A recent cell with which later payloads are compared. A payload that resembles it becomes a template.</summary>
        public Cell? Candidate { get; set; }

        /// <summary>How many more comparisons may fail before the candidate is replaced.</summary>
        public int TrialsLeft { get; set; }

        /// <summary>The number of payloads since the last new template that have matched a template poorly.</summary>
        public long Misses { get; set; }
    }
}
