using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.Storage;

/// <summary>
/// How far the log reaches at least. Without it, a log whose newest file is cut or missing would look like a shorter one. It is written
/// only after what it says is durable, so it may lag behind the log but is never ahead. Format: docs/internals/protocol.md.
/// </summary>
/// <param name="Owner">The node whose log it is.</param>
/// <param name="First">The position of the first record in the newest file.</param>
/// <param name="Bytes">The length of that file, which is preallocated and never changes.</param>
/// <param name="Through">The log was durable up to this position.</param>
internal sealed record LogEnd(NodeId Owner, long First, long Bytes, long Through)
{
    /// <summary>The name of its file.</summary>
    public const string Name = "log-end";

    private const int Size = 36;
    private const int ChecksumAt = 32;

    /// <summary>Null where the file is damaged, or where there is none, as in a directory of release 0.4.0.</summary>
    public static LogEnd? TryRead(IDisk disk)
    {
        if (!disk.List().Contains(Name)) return null;
        using var file = disk.Open(Name);
        Span<byte> bytes = stackalloc byte[Size];
        if (file.Read(0, bytes) < Size) return null;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumAt..]) != Crc32C.Of(bytes[..ChecksumAt])) return null;
        var end = new LogEnd(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes)), BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]));
        return end.First > 0 && end.Through >= end.First - 1 ? end : null;
    }

    /// <summary>As above, and null for that of another node: release 0.4.0 leaves it in a directory that it begins anew.</summary>
    public static LogEnd? TryRead(IDisk disk, NodeId? owner) => TryRead(disk) is { } end && end.Owner == owner ? end : null;

    /// <summary>True if the newest file that is there, whose first record is <paramref name="first"/>, is not the newest one.</summary>
    public bool IsMissingAfter(long first) => first < First;

    /// <summary>True if the newest file that is there is shorter than it was made.</summary>
    public bool IsCut(long first, long bytes) => first == First && bytes < Bytes;

    /// <summary>Makes it durable. On a full disk the former one stays, which is still true.</summary>
    public void Write(IDisk disk)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Owner.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], First);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], Bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[24..], Through);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumAt..], Crc32C.Of(bytes[..ChecksumAt]));
        try
        {
            AtomicFile.Write(disk, Name, bytes);
        }
        catch (DiskFullException)
        {
            // The next file, stop or start writes it.
        }
    }
}
