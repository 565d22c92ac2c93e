using System.Buffers.Binary;
using System.Numerics;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Divides a member table into groups, each with a checksum that is the sum of its records' hashes. During a push-pull, two large tables
/// that differ in a few records compare these sums, and exchange only the groups that differ. The number of groups is a power of two, and a
/// member's group depends only on its ID.
/// </summary>
internal static class TableGroups
{
    /// <summary>The maximum number of groups.</summary>
    public const int CountMax = 512;

    /// <summary>The size of one group's sum, in bytes.</summary>
    public const int SumBytes = 8;

    // Below this size, all records take little more space than the sums would.
    private const int MembersMin = 64;
    private const int MembersPerGroup = 8;
    private const int CountMin = 8;

    /// <summary>
    /// Returns the sums of a table's groups, little endian. The result is empty for a small table, which means that all records are
    /// exchanged.
    /// </summary>
    public static byte[] SumsOf(MemberTable table) =>
        table.Count < MembersMin
            ? []
            : SumsOf(table, Math.Clamp((int)BitOperations.RoundUpToPowerOf2((uint)(table.Count / MembersPerGroup)), CountMin, CountMax));

    /// <summary>Returns a bitmap of the groups whose sums in <paramref name="remoteSums"/> differ from those of this table.</summary>
    public static byte[] Differing(MemberTable table, ReadOnlySpan<byte> remoteSums)
    {
        var localSums = SumsOf(table, remoteSums.Length / SumBytes);
        var differing = new byte[localSums.Length / SumBytes / 8];
        for (var group = 0; group < localSums.Length / SumBytes; group++)
        {
            var offset = group * SumBytes;
            if (!remoteSums.Slice(offset, SumBytes).SequenceEqual(localSums.AsSpan(offset, SumBytes)))
                differing[group / 8] |= (byte)(1 << (group % 8));
        }

        return differing;
    }

    /// <summary>Returns true if the group of <paramref name="id"/> is set in the bitmap. An empty bitmap stands for all groups.</summary>
    public static bool Contains(ReadOnlySpan<byte> groups, NodeId id)
    {
        if (groups.IsEmpty) return true;
        var group = GroupOf(id, groups.Length * 8);
        return (groups[group / 8] & (1 << (group % 8))) != 0;
    }

    /// <summary>Returns true if a list of sums can have this length.</summary>
    public static bool IsValidSumsLength(long bytes) =>
        bytes == 0 || (bytes % SumBytes == 0 && bytes / SumBytes is >= CountMin and <= CountMax and var count
            && BitOperations.IsPow2(count));

    /// <summary>Returns true if a bitmap of groups can have this length.</summary>
    public static bool IsValidBitmapLength(long bytes) => IsValidSumsLength(8 * bytes * SumBytes);

    private static byte[] SumsOf(MemberTable table, int count)
    {
        var sums = new ulong[count];
        foreach (var record in table.Snapshot().Members.Values) sums[GroupOf(record.Id, count)] += record.Hash;
        var bytes = new byte[count * SumBytes];
        for (var group = 0; group < count; group++) BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(group * SumBytes), sums[group]);
        return bytes;
    }

    private static int GroupOf(NodeId id, int count) => (int)(StableHash.Of(id.Value, 0) & (ulong)(count - 1));
}
