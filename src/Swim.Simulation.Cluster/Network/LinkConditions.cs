using Swim.Core.Primitives;

namespace Swim.Simulation.Network;

/// <summary>
/// The loss, duplication and delay that the simulated network applies to packets on every link. Probabilities are in thousandths.
/// </summary>
/// <param name="LostPerMille">The probability that a packet is lost.</param>
/// <param name="DoubledPerMille">The probability that a packet arrives twice, each copy with its own delay.</param>
/// <param name="LatePerMille">
/// The probability that a packet is delayed by up to <paramref name="LateMax"/> more, so that later packets overtake it.
/// </param>
/// <param name="DelayMin">The minimum delay.</param>
/// <param name="DelayMax">The maximum delay. Delays are uniformly distributed, which also reorders packets.</param>
/// <param name="LateMax">The maximum extra delay of a late packet.</param>
internal readonly record struct LinkConditions(
    int LostPerMille, int DoubledPerMille, int LatePerMille, TimeSpan DelayMin, TimeSpan DelayMax, TimeSpan LateMax)
{
    /// <summary>A healthy network within one data center, with a delay of 0.2 to 1 ms and no loss.</summary>
    public static readonly LinkConditions Calm = new(0, 0, 0, TimeSpan.FromMilliseconds(0.2), TimeSpan.FromMilliseconds(1), TimeSpan.Zero);

    /// <summary>Returns a random delay for one packet.</summary>
    public TimeSpan Delay(Prng prng)
    {
        var delay = prng.Between(DelayMin, DelayMax);
        return prng.Chance(LatePerMille) ? delay + prng.Between(TimeSpan.Zero, LateMax) : delay;
    }
}

/// <summary>Specifies how the simulated streams between nodes behave when the network fails.</summary>
internal enum StreamManner : byte
{
    /// <summary>Like TCP with short timeouts. Frames arrive in order, and a cut loses the frames in flight.</summary>
    Breaks,

    /// <summary>
    /// Like TCP with long timeouts. Frames arrive in order, and a cut delays them until it is repaired, or loses them after a while.
    /// </summary>
    Holds,

    /// <summary>
    /// Worse than TCP. Each frame can be lost, duplicated or reordered like a datagram. The cores must tolerate that, because real
    /// connections are lost and reopened.
    /// </summary>
    Harsh,
}
