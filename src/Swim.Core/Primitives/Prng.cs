namespace Swim.Core.Primitives;

/// <summary>
/// A small, seeded pseudorandom number generator (SplitMix64; Steele, Lea and Flood 2014). The same seed produces the same numbers on every
/// machine, which makes the core reproducible. Each core owns one generator, which its host seeds. The simulator derives that seed from the
/// run's seed and the node ID. Don't use this class for secrets.
/// </summary>
internal sealed class Prng(ulong seed)
{
    private ulong _state = seed;

    /// <summary>Returns 64 uniformly distributed bits.</summary>
    public ulong NextUInt64()
    {
        _state += 0x9E3779B97F4A7C15UL;
        var z = _state;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return z ^ (z >> 31);
    }

    /// <summary>
    /// Returns a uniformly distributed number that is at least 0 and less than <paramref name="bound"/>, which must be positive.
    /// </summary>
    public int Next(int bound)
    {
        Invariant.Holds(bound > 0, "Prng.Next needs a positive bound");
        return (int)Math.BigMul(NextUInt64(), (ulong)bound, out _);
    }

    /// <summary>Returns true with a probability of <paramref name="perMille"/> in 1,000.</summary>
    public bool Chance(int perMille) => Next(1000) < perMille;

    /// <summary>Returns a uniformly distributed duration from <paramref name="min"/> through <paramref name="max"/>.</summary>
    public TimeSpan Between(TimeSpan min, TimeSpan max) =>
        max <= min ? min : new TimeSpan(min.Ticks + (long)Math.BigMul(NextUInt64(), (ulong)(max.Ticks - min.Ticks + 1), out _));

    /// <summary>Puts the list in random order, using the Fisher-Yates shuffle.</summary>
    public void Shuffle<T>(IList<T> list)
    {
        for (var i = list.Count - 1; i > 0; i--)
        {
            var j = Next(i + 1);
            (list[i], list[j]) = (list[j], list[i]);
        }
    }
}
