namespace Swim.Core.Replication;

/// <summary>
/// Enumerates the indexes of the coded symbols that contain an item, in ascending order. The sequence is pseudorandom and depends only on
/// the item, so the encoder and the decoder agree on it.
/// </summary>
/// <remarks>
/// An item maps to index 0, and to each later index i with probability 1 / (1 + i / 2). That follows section 4.2 of the paper cited in
/// <c>CodedSymbol</c>, with alpha = 0.5. The step from i is drawn from the inverse of P(step &gt; s) = ((i + 1.5) / (i + s + 1.5))^2. The
/// arithmetic uses only IEEE 754 addition, multiplication, division, square root and ceiling, which give the same result on every machine.
/// </remarks>
internal struct SymbolWalk(ulong item)
{
    private const double Unit = 1.0 / (1UL << 53);
    private ulong _state = item;

    /// <summary>Gets the current index.</summary>
    public long Index { get; private set; }

    /// <summary>Moves to the next index. A step is capped at <c>int.MaxValue</c>, which is beyond the end of every table.</summary>
    public void Next()
    {
        var uniform = ((NextRandom() >> 11) + 1) * Unit;
        var step = Math.Ceiling((Index + 1.5) * ((1 / Math.Sqrt(uniform)) - 1));
        Index += Math.Max(1, (long)Math.Min(step, int.MaxValue));
    }

    // This is SplitMix64 (Steele, Lea, Flood 2014), seeded with the item.
    private ulong NextRandom()
    {
        unchecked
        {
            _state += 0x9E3779B97F4A7C15;
            var z = (_state ^ (_state >> 30)) * 0xBF58476D1CE4E5B9;
            z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
            return z ^ (z >> 31);
        }
    }
}
