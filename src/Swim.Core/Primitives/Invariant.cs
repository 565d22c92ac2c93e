using System.Diagnostics.CodeAnalysis;

namespace Swim.Core.Primitives;

/// <summary>
/// Checks rules that only a bug in this program can break. The checks also run in release builds, and the host's loop ends the process if
/// one fails.
/// </summary>
internal static class Invariant
{
    /// <summary>
    /// Throws <see cref="InvariantException"/> naming <paramref name="rule"/> unless <paramref name="condition"/> is true.
    /// </summary>
    public static void Holds([DoesNotReturnIf(false)] bool condition, string rule)
    {
        if (!condition) throw new InvariantException(rule);
    }
}

/// <summary>
/// The exception that is thrown when an <see cref="Invariant"/> is broken. It always indicates a bug in this program, and never bad input.
/// </summary>
internal sealed class InvariantException(string rule) : Exception($"Invariant broken: {rule}.");
