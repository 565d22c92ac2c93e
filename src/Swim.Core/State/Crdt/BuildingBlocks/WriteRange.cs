namespace Swim.Core.State;

/// <summary>
/// An inclusive range of the sequence numbers of one writer's writes to a bucket. Sequence numbers start at 1, so the default value is the
/// empty range.
/// </summary>
internal readonly record struct WriteRange(ulong First, ulong Last)
{
    /// <summary>Returns true if this range contains all of <paramref name="other"/>, which must not be empty.</summary>
    public bool Covers(WriteRange other) => First <= other.First && other.Last <= Last;

    /// <summary>Returns the union of the two ranges if they overlap, and otherwise the later range.</summary>
    public WriteRange Merge(WriteRange other) => First <= other.Last && other.First <= Last
        ? new WriteRange(Math.Min(First, other.First), Math.Max(Last, other.Last))
        : Last > other.Last ? this : other;
}
