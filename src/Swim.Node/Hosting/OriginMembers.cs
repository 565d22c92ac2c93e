using Swim.Core.Membership;
using Swim.Core.Replication;
using Swim.Core.Storage;

namespace Swim.Node.Hosting;

/// <summary>
/// Saves the members that a node knew when it started with old workflows and without an origin. An origin is a replicated record of a
/// cluster's members, by which nodes detect that two separate clusters have joined. If the node joined another cluster and stopped before
/// it wrote its origin, neither its log nor its member list could tell the two clusters apart. See docs/internals/state.md.
/// </summary>
internal static class OriginMembers
{
    public const string FileName = "origin-members";

    /// <summary>
    /// Returns the settings with the members from the file, or with the node's last known members if there is no such file.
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
