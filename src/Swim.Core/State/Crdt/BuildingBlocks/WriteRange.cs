namespace Swim.Core.Crdt;

/// <summary>Consecutive writes of one writer, both ends included. The default has none.</summary>
public readonly record struct WriteRange(ulong First, ulong Last)
{
    /// <summary>True where it has all of the other, which is not empty.</summary>
    public bool Covers(WriteRange other) => First <= other.First && other.Last <= Last;

    /// <summary>Both together where they overlap, and otherwise the later one.</summary>
    public WriteRange Merge(WriteRange other) => First <= other.Last && other.First <= Last
        ? new WriteRange(Math.Min(First, other.First), Math.Max(Last, other.Last))
        : Last > other.Last ? this : other;
}
