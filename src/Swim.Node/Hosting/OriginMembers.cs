using Swim.Core.Membership;
using Swim.Core.Replication;
using Swim.Core.Storage;

namespace Swim.Node.Hosting;

/// <summary>
/// Keeps the members that a node remembered when it started with old work and no origin. If it joins another cluster and stops before it
/// has written that origin, neither its log nor its list of members tells the two clusters apart any more.
/// </summary>
internal static class OriginMembers
{
    public const string FileName = "origin-members";

    /// <summary>The settings with the members of the node's own past.</summary>
    public static ReplicaSettings Recall(IDisk disk, Identity identity, ReplicaSettings settings) =>
        AtomicFile.TryRead(disk, FileName) is { } bytes && KnownMembers.TryDecode(bytes, out var kept)
            ? settings with { KnownMembers = [.. kept.Select(static member => member.Id)], OwesOrigin = true }
            : settings with { KnownMembers = [.. identity.Known.Select(static member => member.Id)] };

    /// <summary>Call before the node meets anybody.</summary>
    public static void Keep(IDisk disk, Identity identity)
    {
        try
        {
            AtomicFile.Write(disk, FileName, KnownMembers.Encode(MembersSnapshot.Of(identity.Known)));
        }
        catch (DiskFullException)
        {
            // A node starts on a full disk too. It then has the members only in memory.
        }
    }
}
