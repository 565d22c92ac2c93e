using Swim.Node.Configuration;

namespace Swim.Node.Hosting;

/// <summary>
/// Explains why a node hasn't joined its cluster, and what the operator can do. Each text starts in lowercase, because it follows a colon
/// in a message.
/// </summary>
internal static class JoinAdvice
{
    public static string For(NodeOptions options, MembershipLoop membership)
    {
        if (membership.OutdatedNode is { } outdated)
        {
            return $"node {outdated.Name} runs a release with language level {outdated.Level}, and this node needs level "
                + $"{outdated.ClusterLevel}. Upgrade the cluster before you add this node.";
        }

        if (membership.MustReachPeer)
        {
            return "WaitForPeer is set, and no other member has answered since the restart. Start one, or check the network. "
                + "To continue alone, restart this node without WaitForPeer (--wait-for-peer).";
        }

        if (ForMismatchedSeed(options, membership) is { } advice) return advice;
        var known = membership.Members.Members.Count;
        if (known < options.InitialMembers)
            return $"it knows {known} of {options.InitialMembers} initial members. Start the others, or check the seeds.";
        if (membership.Discovery is { } discovery && options.Seeds.Count == 0) return discovery.NotJoinedReason;
        if (membership.HadLeft)
            return "it has left its cluster, and no member has answered. Start one, or give it an empty directory to begin a new cluster.";
        if (known > 1 && options.InitialMembers is not null)
            return "no member that serves has answered. It waits up to a minute for the other instances that its seeds list.";
        const string Unanswered = "none of its seeds has answered. Check the seeds.";
        return options.InitialMembers is not null
            ? Unanswered
            : $"{Unanswered} If this is the first node of a new cluster, start a second one, or set --bootstrap on this one.";
    }

    /// <summary>Returns the advice for a node whose seed has another cluster name, key or time, and null for any other node.</summary>
    public static string? ForMismatchedSeed(NodeOptions options, MembershipLoop membership)
    {
        if (options.Seeds.Count == 0 || membership.HasReachedPeer) return null;
        if (membership.OtherClusterAddress is { } address)
        {
            return $"the node at {address} has a different cluster name than this node's '{options.Cluster}'. Give every node of the "
                + "cluster the same name in --cluster, and note that a restore changes the name. If that node belongs to another cluster, "
                + "correct --seeds.";
        }

        if (membership.UntrustedPeer is not { } peer) return null;
        return peer.HasOtherKey
            ? $"the node at {peer.Address} has a different cluster key. Give every node of the cluster the same key, in --keys-file or "
                + "--keys. If that node belongs to another cluster, correct --seeds."
            : $"the certificate of the node at {peer.Address} isn't valid at this node's time. Correct the clocks of both machines.";
    }
}
