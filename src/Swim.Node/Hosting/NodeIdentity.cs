using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;

namespace Swim.Node.Hosting;

/// <summary>
/// A node's persistent identity, as stored in its data directory: its ID, its epoch (which increases with each start), and the members that
/// it knew when it last ran. <c>WasMember</c> is true if it knew any other member.
/// </summary>
internal sealed record NodeIdentity(NodeId Id, ulong Epoch, bool WasMember, IReadOnlyList<MemberRecord> SavedMembers)
{
    private const string IdentityFile = StoredNode.IdentityFile, MembersFile = StoredNode.MembersFile;
    private const int IdentityBytes = 16;

    /// <summary>The files in a data directory that don't belong to the write-ahead log.</summary>
    public static IReadOnlyCollection<string> Files { get; } =
        [IdentityFile, MembersFile, Stalls.IncidentStore.FileName, DirectoryFence.OwnerFile, "lock", "address",
            Core.Scheduling.RateStartFile.Name, .. new SecurityFiles("").Names];

    /// <summary>Returns true for the name of a file that <see cref="Open"/> writes.</summary>
    public static bool IsIdentityFile(string name) => name == IdentityFile || name == AtomicFile.TemporaryOf(IdentityFile);

    /// <summary>True if the identity file was missing or truncated, and the ID was recovered from the log.</summary>
    public bool IsRecovered { get; private init; }

    /// <summary>The language level that this node supported when it last saved the members, or 0 if it never has.</summary>
    public int LastLevel => SavedMembers.FirstOrDefault(member => member.Id == Id)?.Meta.Level ?? 0;

    /// <summary>True if the member list exists, but can't be read.</summary>
    private bool IsMemberListDamaged { get; init; }

    /// <summary>The epochs in which members stopped gracefully, as saved with the member list.</summary>
    public StoppedEpochs StoppedEpochs { get; private init; } = StoppedEpochs.None;

    /// <summary>
    /// Reads the identity, or creates one in an empty directory. The epoch is incremented, and is durable before this method returns.
    /// </summary>
    public static NodeIdentity Open(IDisk disk)
    {
        var saved = AtomicFile.TryRead(disk, IdentityFile);
        var logOwner = LogOwner.Of(disk);
        var id = IdOf(saved, logOwner, LogOwner.HasLog(disk));
        IReadOnlyList<MemberRecord> known = [];
        var stopped = StoppedEpochs.None;
        var isDamaged = AtomicFile.TryRead(disk, MembersFile) is { } bytes && !KnownMembers.TryDecode(bytes, out known, out stopped);
        // An epoch that is too low does no harm, because the node adopts a higher one from the members that remember it.
        var lastEpoch = saved?.Length == IdentityBytes
            ? BinaryPrimitives.ReadUInt64BigEndian(saved.AsSpan(8))
            : known.FirstOrDefault(member => member.Id == id)?.Epoch ?? 0;
        SaveEpoch(disk, id, lastEpoch + 1);
        return new NodeIdentity(id, lastEpoch + 1, known.Any(member => member.Id != id), known)
        {
            IsRecovered = saved?.Length != IdentityBytes && logOwner is not null,
            StoppedEpochs = stopped,
            IsMemberListDamaged = isDamaged,
        };
    }

    /// <summary>
    /// Returns true if the node has served before, alone or with others. Only a node that serves saves its member list. Without a list,
    /// stored data counts too, because older releases save it a few seconds late. In a damaged directory, however, the list may have been
    /// lost, and the node needs the other members.
    /// </summary>
    public bool HasServed(bool hasData, RecoveryReport log) =>
        SavedMembers.Count > 0 || (hasData && !IsMemberListDamaged && log is { DamagedBuckets: 0, Damage.Count: 0 });

    /// <summary>Saves the epoch durably. This works even if the disk has become full since the last save.</summary>
    public static void SaveEpoch(IDisk disk, NodeId id, ulong epoch)
    {
        var bytes = new byte[IdentityBytes];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, id.Value);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8), epoch);
        (disk as LinuxDisk)?.Fence.Expect(IdentityFile, bytes);
        AtomicFile.Write(disk, IdentityFile, bytes, keepsRoom: true);
    }

    /// <summary>Saves the member list durably.</summary>
    public static void SaveMembers(IDisk disk, MembersSnapshot members) =>
        AtomicFile.Write(disk, MembersFile, KnownMembers.Encode(members));

    /// <summary>Returns true if the directory belongs to a cluster with more than one member.</summary>
    public static bool KnowsOthers(IDisk disk) => AtomicFile.TryRead(disk, MembersFile) is { } bytes && StoredNode.ListsOthers(bytes);

    /// <summary>Computes a cluster's ID from its name alone, so that no ID has to be generated or distributed.</summary>
    public static ulong ClusterIdOf(string cluster) => StableHash.Of(Encoding.UTF8.GetBytes(cluster));

    private static NodeId IdOf(byte[]? saved, NodeId? logOwner, bool hasLog)
    {
        if (saved?.Length == IdentityBytes)
        {
            var id = new NodeId(BinaryPrimitives.ReadUInt64BigEndian(saved));
            if (!hasLog || logOwner is null || logOwner == id) return id;
            throw new CorruptLogException(
                IdentityFile, 0,
                $"the log was written by node {logOwner}, this is node {id} (if the log is this node's, delete {IdentityFile})");
        }

        if (logOwner is not null) return logOwner.Value;
        if (saved is null && !hasLog) return NewId();
        var problem = saved is null ? "is missing" : $"has {saved.Length} bytes instead of {IdentityBytes}";
        throw new DiskException($"{IdentityFile} {problem}, and no log names the node. Restore it, or start with an empty directory.");
    }

    public static NodeId NewId()
    {
        Span<byte> bits = stackalloc byte[8];
        do RandomNumberGenerator.Fill(bits);
        while (BinaryPrimitives.ReadUInt64BigEndian(bits) == 0);
        return new NodeId(BinaryPrimitives.ReadUInt64BigEndian(bits));
    }
}
