using Swim.Core.Membership;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Node.Hosting;

/// <summary>
/// Keeps a copy of a node's member list from before it could have joined another cluster, so that the node can still write its cluster's
/// origin after a restart. An origin is a replicated record of a cluster's members.
/// </summary>
/// <remarks>
/// <para>
/// A node rejects unknown workflows that are old enough, because it assumes that they were deleted. If two separate clusters join, each
/// would therefore reject the other's old workflows. Two origins without a common member reveal such a join, and suspend the rejections. A
/// cluster needs an origin once it has work that is older than half of the time for which deletions are remembered.
/// </para>
/// <para>
/// A node that starts with such work and without an origin writes one, but only once it is ready. It may join another cluster and stop
/// before then. Without this file, its next start would find only a member list that mixes both clusters. The file is written once and
/// isn't deleted. See docs/internals/state.md.
/// </para>
/// </remarks>
internal static class OriginMembers
{
    public const string FileName = "origin-members";

    /// <summary>
    /// Returns the settings with the members from the file, and with <c>HasPendingOrigin</c> set, which makes the node record an origin
    /// with those members. If there is no such file, the settings get the node's last known members.
    /// </summary>
    public static ReplicaSettings Load(IDisk disk, NodeIdentity identity, ReplicaSettings settings) =>
        AtomicFile.TryRead(disk, FileName) is { } bytes && KnownMembers.TryDecode(bytes, out var saved)
            ? settings with { KnownMembers = [.. saved.Select(static member => member.Id)], HasPendingOrigin = true }
            : settings with { KnownMembers = [.. identity.SavedMembers.Select(static member => member.Id)] };

    /// <summary>Saves the known members. Call this before the node contacts any other node.</summary>
    public static void Save(IDisk disk, NodeIdentity identity)
    {
        try
        {
            AtomicFile.Write(disk, FileName, KnownMembers.Encode(MembersSnapshot.Of(identity.SavedMembers)));
        }
        catch (DiskFullException)
        {
            // A node must be able to start on a full disk. It then has the members only in memory.
        }
    }
}
