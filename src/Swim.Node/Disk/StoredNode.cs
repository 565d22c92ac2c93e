using Swim.Core.Membership;

namespace Swim.Node.Disk;

/// <summary>Answers questions about the node in a data directory, without locking or creating the directory.</summary>
internal static class StoredNode
{
    public const string IdentityFile = "identity", MembersFile = "members";

    /// <summary>Returns true if a node has run in the directory, or a backup was restored into it.</summary>
    public static bool ExistsIn(string directory) =>
        File.Exists(Path.Combine(directory, IdentityFile)) || File.Exists(Path.Combine(directory, MembersFile));

    /// <summary>Returns true if the directory belongs to a cluster with more than one member.</summary>
    public static bool KnowsOthers(string directory)
    {
        try
        {
            var path = Path.Combine(directory, MembersFile);
            return File.Exists(path) && ListsOthers(File.ReadAllBytes(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Opening the directory reports the problem.
            return false;
        }
    }

    /// <summary>Returns true if the content of <see cref="MembersFile"/> lists more than one member that hasn't left.</summary>
    public static bool ListsOthers(byte[] members) =>
        KnownMembers.TryDecode(members, out var known) && known.Count(static member => member.State != MemberState.Left) > 1;
}
