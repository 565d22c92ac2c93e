namespace Swim.Node.Encryption;

/// <summary>
/// Detects replayed packets by remembering which counters of one sender's stream have been received. Each counter is accepted at most once.
/// A counter that is further behind the highest than the window is wide is rejected, because it can't be told from a replay. The bitmap is
/// a circular array of words that is never shifted, as in RFC 6479.
/// </summary>
internal sealed class ReplayWindow
{
    /// <summary>The number of counters, up to and including the highest, that the window covers.</summary>
    public const int Width = 1_024;

    private const int WordBits = 64;
    // This is more than the window needs, because the word that holds the highest counter is only partly used. It is a power of two, so
    // that the end of the counter's range needs no special case.
    private const int Words = 32;

    private readonly ulong[] _received = new ulong[Words];
    private ulong _highest;

    /// <summary>Returns true if <paramref name="counter"/> would be accepted. Counters start at 1.</summary>
    public bool CanAccept(ulong counter)
    {
        if (counter > _highest) return true;
        return counter > 0 && _highest - counter < Width && (Word(counter) & Bit(counter)) == 0;
    }

    /// <summary>
    /// Records <paramref name="counter"/> as received. Returns false, and changes nothing, if it was received before or is too old.
    /// </summary>
    public bool TryAccept(ulong counter)
    {
        if (!CanAccept(counter)) return false;
        if (counter > _highest) Advance(counter);
        Word(counter) |= Bit(counter);
        return true;
    }

    private void Advance(ulong counter)
    {
        var wordsToClear = Math.Min((counter / WordBits) - (_highest / WordBits), Words);
        for (ulong word = 1; word <= wordsToClear; word++) _received[(int)((_highest / WordBits + word) % Words)] = 0;
        _highest = counter;
    }

    private ref ulong Word(ulong counter) => ref _received[(int)(counter / WordBits % Words)];

    private static ulong Bit(ulong counter) => 1UL << (int)(counter % WordBits);
}
