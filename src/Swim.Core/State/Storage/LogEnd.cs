using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The content of the file <c>log-end</c>, which records how far the write-ahead log is known to reach. Without it, a log whose newest file
/// is truncated or missing would look like a shorter log. It is written only after what it describes is durable, so it can lag behind the
/// log but is never ahead. See docs/internals/protocol.md.
/// </summary>
/// <param name="Owner">The node to which the log belongs.</param>
/// <param name="FirstPosition">The position of the first record in the newest log file.</param>
/// <param name="SegmentBytes">The length of that file, which is preallocated and never changes.</param>
/// <param name="DurablePosition">The position up to which the log was durable.</param>
internal sealed record LogEnd(NodeId Owner, long FirstPosition, long SegmentBytes, long DurablePosition)
{
    /// <summary>The file's name.</summary>
    public const string FileName = "log-end";

    private const int Size = 36;
    private const int ChecksumOffset = 32;

    /// <summary>Reads the file. Returns null if it is damaged or doesn't exist, as in a directory of release 0.4.0.</summary>
    public static LogEnd? TryRead(IDisk disk)
    {
        if (!disk.List().Contains(FileName)) return null;
        using var file = disk.Open(FileName);
        Span<byte> bytes = stackalloc byte[Size];
        if (file.Read(0, bytes) < Size) return null;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Crc32C.Of(bytes[..ChecksumOffset])) return null;
        var end = new LogEnd(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes)), BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]));
        return end.FirstPosition > 0 && end.DurablePosition >= end.FirstPosition - 1 ? end : null;
    }

    /// <summary>
    /// Reads the file, but also returns null if it belongs to another node. Release 0.4.0 leaves the file behind when it reinitializes a
    /// directory.
    /// </summary>
    public static LogEnd? TryRead(IDisk disk, NodeId? owner) => TryRead(disk) is { } end && end.Owner == owner ? end : null;

    /// <summary>
    /// Returns true if a log file is missing after the newest existing file, whose first record is <paramref name="first"/>.
    /// </summary>
    public bool IsMissingAfter(long first) => first < FirstPosition;

    /// <summary>Returns true if the newest existing log file is shorter than it was when it was created.</summary>
    public bool IsTruncated(long first, long bytes) => first == FirstPosition && bytes < SegmentBytes;

    /// <summary>Writes the file durably. On a full disk, the previous content stays, which is still a valid lower bound.</summary>
    public void Write(IDisk disk)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Owner.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], FirstPosition);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], SegmentBytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[24..], DurablePosition);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Of(bytes[..ChecksumOffset]));
        try
        {
            AtomicFile.Write(disk, FileName, bytes);
        }
        catch (DiskFullException)
        {
            // The next rollover, shutdown or startup writes the file.
        }
    }
}
