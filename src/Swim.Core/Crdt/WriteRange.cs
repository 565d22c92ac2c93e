namespace Swim.Core.Crdt;

/// <summary>Consecutive writes of one writer, both ends included. The default has none.</summary>
public readonly record struct WriteRange(ulong First, ulong Last)
{
    /// <summary>True where it has all of the other, which is not empty.</summary>
    public bool Covers(WriteRange other) => First <= other.First && other.Last <= Last;
}
