using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;

namespace Swim.Node.Hosting;

/// <summary>What the data directory says of a node: its id, how often it started, whom it knew.</summary>
internal sealed record Identity(NodeId Id, ulong Epoch, bool WasMember, IReadOnlyList<MemberRecord> Known)
{
    private const string IdentityFile = "identity";
    private const string KnownFile = "members";
    private const int Bytes = 16;

    /// <summary>The files of a data directory that are not the log's.</summary>
    public static IReadOnlyCollection<string> Files { get; } =
        [IdentityFile, KnownFile, Stalls.Incidents.FileName, DirectoryFence.OwnerFile, "lock", "address", .. new SecurityFiles("").Names];

    /// <summary>True for the name of a file that <see cref="Open"/> writes.</summary>
    public static bool IsItsFile(string name) => name == IdentityFile || name == AtomicFile.TemporaryOf(IdentityFile);

    /// <summary>True if the file was missing or cut, and the ID was taken from the log.</summary>
    public bool IsRecovered { get; private init; }

    /// <summary>The orderly stops that were saved with the members.</summary>
    public StoppedEpochs StoppedEpochs { get; private init; } = StoppedEpochs.None;

    /// <summary>Reads it, or makes it in an empty directory; the new epoch is durable before anything uses it.</summary>
    public static Identity Open(IDisk disk)
    {
        var saved = AtomicFile.TryRead(disk, IdentityFile);
        var owner = LogOwner.Of(disk);
        var id = IdOf(saved, owner, LogOwner.HasLog(disk));
        IReadOnlyList<MemberRecord> known = [];
        var stopped = StoppedEpochs.None;
        if (AtomicFile.TryRead(disk, KnownFile) is { } bytes) KnownMembers.TryDecode(bytes, out known, out stopped);
        // An epoch that is too low does no harm: the node adopts a higher one from the members that remember it.
        var last = saved?.Length == Bytes
            ? BinaryPrimitives.ReadUInt64BigEndian(saved.AsSpan(8))
            : known.FirstOrDefault(member => member.Id == id)?.Epoch ?? 0;
        SaveEpoch(disk, id, last + 1);
        return new Identity(id, last + 1, known.Any(member => member.Id != id), known)
        {
            IsRecovered = saved?.Length != Bytes && owner is not null,
            StoppedEpochs = stopped,
        };
    }

    /// <summary>Makes the epoch durable; also on a disk that became full since the last time.</summary>
    public static void SaveEpoch(IDisk disk, NodeId id, ulong epoch)
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, id.Value);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8), epoch);
        (disk as LinuxDisk)?.Fence.Expect(IdentityFile, bytes);
        AtomicFile.Write(disk, IdentityFile, bytes, keepsRoom: true);
    }

    /// <summary>Makes the member list durable.</summary>
    public static void SaveKnown(IDisk disk, MembersSnapshot members) => AtomicFile.Write(disk, KnownFile, KnownMembers.Encode(members));

    /// <summary>True if the directory is of a node that had company.</summary>
    public static bool KnowsOthers(IDisk disk) => AtomicFile.TryRead(disk, KnownFile) is { } bytes
        && KnownMembers.TryDecode(bytes, out var known) && known.Count(static member => member.State != MemberState.Left) > 1;

    /// <summary>The cluster's id: from its name alone, so nobody has to make or pass one on.</summary>
    public static ulong ClusterIdOf(string cluster) => StableHash.Of(Encoding.UTF8.GetBytes(cluster));

    private static NodeId IdOf(byte[]? saved, NodeId? owner, bool hasLog)
    {
        if (saved?.Length == Bytes)
        {
            var id = new NodeId(BinaryPrimitives.ReadUInt64BigEndian(saved));
            if (!hasLog || owner is null || owner == id) return id;
            throw new CorruptLogException(
                IdentityFile, 0, $"the log was written by node {owner}, this is node {id} (if the log is this node's, delete {IdentityFile})");
        }

        if (owner is not null) return owner.Value;
        if (saved is null && !hasLog) return NewId();
        var fault = saved is null ? "is missing" : $"has {saved.Length} bytes instead of {Bytes}";
        throw new DiskException($"{IdentityFile} {fault}, and no log names the node. Restore it, or start with an empty directory.");
    }

    private static NodeId NewId()
    {
        Span<byte> bits = stackalloc byte[8];
        do RandomNumberGenerator.Fill(bits);
        while (BinaryPrimitives.ReadUInt64BigEndian(bits) == 0);
        return new NodeId(BinaryPrimitives.ReadUInt64BigEndian(bits));
    }
}
