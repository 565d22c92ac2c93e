using Swim.Client;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// The messages with which discovery explains a problem to the operator. The reasons for not joining start in lowercase, because they
/// follow a colon.
/// </summary>
internal static class DiscoveryAdvice
{
    public const string CutOff = "This ephemeral instance has lost touch with the other members and with the database, so they may "
        + "remove it with its data. The job may run, but is not safe. Repeat the call with the same key, or use another instance.";

    public const string NotRead = "it is still reading the table of members.";

    public static string StoreUnusable(IMemberStore store, Exception exception)
    {
        var reason = exception is OperationCanceledException
            ? "no answer in time"
            : exception.GetBaseException().Message.Split('\n')[0].Trim();
        return $"the table of members cannot be used ({reason}). {store.Advice}";
    }

    public static string NotJoinedReason(DiscoveryView view)
    {
        if (view.All.Count == 0) return NotRead;
        if (view.IsAbandoned)
        {
            return $"its members ({Names(view.All)}) are down, and their disks may hold jobs. Start one of them with its data directory. "
                + "If those are gone for good, set --bootstrap for one start to begin a new cluster.";
        }

        return view.ToJoin.Count == 0
            ? $"its members ({Names(view.All)}) have other keys. Give every instance the same --keys-file, "
                + "or give this deployment its own name in DiscoverThrough."
            : $"none of its members ({Names(view.ToJoin)}) has answered yet. Check --bind, --advertise, --tls and the network.";
    }

    /// <summary>Returns a warning about a second cluster in the same table, or null if there is none.</summary>
    public static string? SecondCluster(IMemberStore store, List<ListedMember> otherClusterMembers) => otherClusterMembers.Count == 0 ? null
        : $"A second cluster ({Names(otherClusterMembers)}) uses the name '{store.Name}' in this database. Each has its own jobs, and schedules "
            + $"fire in both. To merge them for good, start this instance once with --seeds {otherClusterMembers[0].Address} and the same keys. "
            + "To keep them apart, give one another name in DiscoverThrough.";

    private static string Names(IEnumerable<ListedMember> entries) =>
        string.Join(", ", entries.Select(static entry => $"{entry.Machine} at {entry.Address}"));
}
