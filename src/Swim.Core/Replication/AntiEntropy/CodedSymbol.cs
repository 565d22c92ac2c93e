using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// A coded symbol of a rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh: Practical Rateless Set Reconciliation, SIGCOMM 2024,
/// section 4). It combines all items that map to one index of the table. Subtracting the symbols of two sets leaves only the items that one
/// set has and the other doesn't. Repair uses this to find differing cells without sending all of them.
/// </summary>
/// <param name="Sum">The XOR of the items.</param>
/// <param name="Check">The XOR of a hash of each item.</param>
/// <param name="Count">The number of items. In a difference, it is the count of the first set minus the count of the second.</param>
internal readonly record struct CodedSymbol(ulong Sum, uint Check, int Count)
{
    /// <summary>Gets a value indicating whether the symbol contains no item.</summary>
    public bool IsEmpty => this == default;

    /// <summary>
    /// Gets a value indicating whether the symbol contains exactly one item, which is then <c>Sum</c>. The chance of a false positive is 1
    /// in 2^32.
    /// </summary>
    public bool IsPure => Count is 1 or -1 && Check == CheckOf(Sum);

    /// <summary>Returns this symbol with <paramref name="item"/> added if <paramref name="sign"/> is 1, or removed if it is -1.</summary>
    public CodedSymbol With(ulong item, int sign) => new(Sum ^ item, Check ^ CheckOf(item), unchecked(Count + sign));

    /// <summary>Returns the difference between this symbol and <paramref name="other"/>. Items that are in both cancel out.</summary>
    public CodedSymbol Less(CodedSymbol other) => new(Sum ^ other.Sum, Check ^ other.Check, unchecked(Count - other.Count));

    private static uint CheckOf(ulong item) => (uint)StableHash.Of(item, 0xC0DED, 0x5EED);
}
