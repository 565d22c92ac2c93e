using Microsoft.Extensions.Logging.Abstractions;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Discovery;
using Swim.Node.Observability;
using Swim.Node.Security.Joining;
using Swim.Node.Transport;
using Swim.Node.Trust;

namespace Swim.Node.Startup;

/// <summary>
/// Refuses to start a node from the data of a newer release, or among running nodes that are too old to share a cluster with it. The check
/// writes nothing, so the release that last used the directory can start from it again.
/// </summary>
internal static class ReleaseCheck
{
    // Each call has a shorter deadline, but resolving a name has none.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <exception cref="IOException">The node must not start. The message says why.</exception>
    /// <exception cref="LogFormatException">A newer release has written the log.</exception>
    public static async Task RunAsync(NodeOptions options, CancellationToken cancel)
    {
        var disk = StoredNode.ExistsIn(options.DataDirectory) ? ReadOnlyDirectory.Open(options.DataDirectory) : null;
        var self = disk is null ? null : LogOwner.Of(disk);
        var members = SavedMembersOf(disk);

        // The stored level is read only if the members give a reason, because that replays the whole log.
        if (members.Any(static member => member.Meta.Level > ClusterVersion.Latest)) ThrowIfTooNew(StoredLevelOf(disk));
        var outdated = members.FindAll(static member => member.Meta.Level < ClusterVersion.Minimum);
        if (members.Count > 0 && outdated.Count == 0) return;
        var addresses = outdated.Where(member => member.Id != self).Select(static member => member.Meta.GrpcAddress)
            .Union(await ListedAddressesAsync(options, cancel).ConfigureAwait(false));
        if (await FindOutdatedNodeAsync(options, addresses, cancel).ConfigureAwait(false) is not { } node) return;

        // Once the cluster is at the minimum level, it is the other node that stays out.
        if (StoredLevelOf(disk) >= ClusterVersion.Minimum) return;
        throw new IOException($"{DescribeTooOld($"{node.Name} at {node.GrpcAddress}", node.Level)} The data directory is unchanged.");
    }

    /// <summary>Explains why this release can't share a cluster with a running node.</summary>
    public static string DescribeTooOld(string node, int level) =>
        $"Node {node} runs a release of Swim with language level {level}, and can't share a cluster with this release, which needs level "
        + $"{ClusterVersion.Minimum}. Stop all nodes before you start the first upgraded node, or upgrade all nodes to 0.7.0 first.";

    /// <summary>Returns the error for a node whose cluster uses a higher language level than this release supports.</summary>
    public static IOException TooNew(int level) => new(
        $"This node's data belongs to a cluster that uses language level {level}, and this release of Swim supports only level "
        + $"{ClusterVersion.Latest}. Upgrade this node, and start it with the same data directory.");

    public static void ThrowIfTooNew(int level)
    {
        if (level > ClusterVersion.Latest) throw TooNew(level);
    }

    private static List<MemberRecord> SavedMembersOf(IDisk? disk) =>
        disk is not null && AtomicFile.TryRead(disk, StoredNode.MembersFile) is { } bytes && KnownMembers.TryDecode(bytes, out var members)
            ? [.. members.Where(static member => member.State != MemberState.Left)]
            : [];

    private static int StoredLevelOf(IDisk? disk)
    {
        if (disk is null) return 0;
        var store = StoredBuckets.Read(disk).Store;
        return store.System.Level.Read(store);
    }

    private static async Task<IEnumerable<string>> ListedAddressesAsync(NodeOptions options, CancellationToken cancel)
    {
        if (options.Discovery is not { } discovery) return [];
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(discovery.WaitTime);
        try
        {
            var stored = await Task.Run(() => discovery.Store.ReadAsync(discovery.ScopeOf(options.Cluster), limit.Token), limit.Token)
                .WaitAsync(limit.Token).ConfigureAwait(false);
            return stored is null ? [] : ListedMember.Parse(stored.Text).Select(static entry => entry.Address);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException && !cancel.IsCancellationRequested)
        {
            // The store can throw anything, and its table may not exist yet. A new node still stops if it later meets an older one.
            return [];
        }
    }

    private static async Task<MemberMeta?> FindOutdatedNodeAsync(NodeOptions options, IEnumerable<string> members, CancellationToken cancel)
    {
        if (options.NoPorts || Enrollment.Preview(options) is not { } enrolled) return null;
        var addresses = members.Union(enrolled.Seeds.Select(static seed => seed.ToString())).ToList();
        if (addresses.Count == 0) return null;

        // A new node has no ID yet, and the other nodes don't remember this one.
        var (caller, clusterId) = (NodeIdentity.NewId(), NodeIdentity.ClusterIdOf(enrolled.Cluster));
        using var channels = new PeerChannels();
        if (enrolled.HasTls && ClusterKeys.Read(enrolled) is { } keys)
            channels.Tls = new NodeTls(enrolled, caller, keys, new SecurityLog(NullLogger.Instance));
        try
        {
            var client = new PushPullClient(channels, PeerStreams.IdentityOf(caller, clusterId), static (_, _) => { });
            var probe = new LevelProbe(caller, clusterId);
            var responses = await Task.WhenAll(addresses.Select(address => CallAsync(client, address, probe.Request, cancel)))
                .ConfigureAwait(false);
            return responses.SelectMany(static bodies => bodies).Select(probe.Read)
                .FirstOrDefault(static meta => meta?.Level < ClusterVersion.Minimum);
        }
        finally
        {
            channels.Tls?.Discard();
        }
    }

    private static async Task<IReadOnlyList<ReadOnlyMemory<byte>>> CallAsync(
        PushPullClient client, string address, byte[] request, CancellationToken cancel)
    {
        try
        {
            return await client.CallAsync(address, request, []).WaitAsync(ProbeTimeout, cancel).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return [];
        }
    }
}
