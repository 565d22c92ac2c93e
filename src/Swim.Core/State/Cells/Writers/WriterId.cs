using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Defines the layout of writer IDs, which identify the author of each write. A node takes a new writer ID whenever it may have lost
/// writes, so that it never reuses a sequence number. See docs/internals/state.md.
/// </summary>
/// <remarks>
/// The upper 28 bits are the ID's family, which is a hash of the node ID. The lower 36 bits are its birth, which is the time at which the
/// node took the ID, in sixteenths of a second since 2020. Two IDs alone therefore show that a node has replaced one with the other. A
/// random ID has a family of its own. Two nodes can share a family, but never an ID.
/// </remarks>
internal static class WriterId
{
    private const int BirthBits = 36;
    private const long BirthsPerSecond = 16;
    private const long EpochUnixMs = 1_577_836_800_000;
    private const ulong FamilySeed = 0x7772_6974_6572_7301;

    /// <summary>The latest possible birth, which is in the year 2156.</summary>
    public const ulong BirthMax = (1UL << BirthBits) - 1;

    /// <summary>The bound of the random offset that is added to a new ID's birth. The offset is less than one second.</summary>
    public const int JitterMax = 16;

    /// <summary>Returns the family of a node's writer IDs.</summary>
    public static ulong FamilyOf(NodeId node) => StableHash.Of(node.Value, 0, FamilySeed) >> BirthBits;

    /// <summary>Returns the family of a writer ID.</summary>
    public static ulong FamilyOf(ulong writer) => writer >> BirthBits;

    /// <summary>Returns the birth of a writer ID.</summary>
    public static ulong BirthOf(ulong writer) => writer & BirthMax;

    /// <summary>Creates a writer ID from a family and a birth, which must be greater than zero.</summary>
    public static ulong Of(ulong family, ulong birth) => (family << BirthBits) | birth;

    /// <summary>Returns the birth of an ID that is taken at the given time. It is at least 1.</summary>
    public static ulong BirthAt(long unixMs) =>
        unixMs <= EpochUnixMs ? 1 : Math.Clamp((ulong)((unixMs - EpochUnixMs) * BirthsPerSecond / 1000), 1, BirthMax);

    /// <summary>Returns the earliest timestamp that is later than everything written before that birth.</summary>
    public static HlcTimestamp TimeOf(ulong birth) => HlcTimestamp.From(EpochUnixMs + ((long)(birth + 1) * 1000 / BirthsPerSecond), 0);

    /// <summary>Returns true if the ID was taken after that time, even if its birth has the largest random offset.</summary>
    public static bool WasTakenAfter(ulong writer, HlcTimestamp time) => BirthOf(writer) > BirthAt(time.PhysicalMs) + JitterMax;

    /// <summary>
    /// Returns a node's next writer ID. It is later than <paramref name="newest"/>, the newest known ID of the family (or 0), whatever the
    /// clock says. The ID is random if another member has the same family (<paramref name="isShared"/>), or if no later birth is possible.
    /// </summary>
    public static ulong Next(NodeId node, ulong newest, bool isShared, long unixMs, Prng prng)
    {
        var random = prng.NextUInt64();
        var birth = Math.Max(BirthAt(unixMs) + (random % JitterMax), newest == 0 ? 1 : BirthOf(newest) + 1);
        return isShared || birth > BirthMax ? Math.Max(1, random) : Of(FamilyOf(node), birth);
    }
}
