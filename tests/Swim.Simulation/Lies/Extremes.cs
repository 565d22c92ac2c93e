using Swim.Core.Primitives;

namespace Swim.Simulation.Lies;

/// <summary>Draws values at which arithmetic, indexes and parsers go wrong.</summary>
internal static class Extremes
{
    private static readonly ulong[] Numbers =
    [
        0, 1, 2, 3, 7, byte.MaxValue, 100_000, int.MaxValue - 2, int.MaxValue - 1, int.MaxValue, 1UL << 31, uint.MaxValue, 1UL << 32,
        (ulong)int.MaxValue << 32 | int.MaxValue, 1UL << 48, 1UL << 50, 1UL << 62, long.MaxValue, 1UL << 63, 3UL << 62,
        ulong.MaxValue - 1, ulong.MaxValue,
    ];

    private static readonly string[] Texts =
    [
        "", "null", "[]", "{}", "[1,", "[[],{}]", "\"x\"", "1e999", "CHILD_FAILED", "NOT_NEEDED", "TIMEOUT", "REJECTED", "NO_MAJORITY",
        "LOST", new string('[', 2_000), new string('x', 65_400),
    ];

    extension(Prng prng)
    {
        public T Pick<T>(IReadOnlyList<T> items) => items[prng.Next(items.Count)];

        public ulong Number() => prng.Pick(Numbers);

        /// <summary>A generation, attempt or index: near the true one, or at the end of the range.</summary>
        public int CountNear(int known) =>
            prng.Chance(250) ? int.MaxValue - prng.Next(3) : (int)Math.Clamp(known + prng.Next(4) - 1L, 0, int.MaxValue);

        public string Text() => prng.Chance(150) ? Texts[^1] : prng.Pick(Texts);
    }
}
