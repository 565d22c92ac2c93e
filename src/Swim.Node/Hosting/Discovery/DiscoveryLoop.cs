using System.Security.Cryptography;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Observability;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Finds a node's cluster through a member list in the application's database, and keeps the node's entry in that list renewed. The list is
/// replaced as a whole, and only if it hasn't changed since it was read. So exactly one node creates a new cluster, and no node does if a
/// member has renewed its entry in the meantime.
/// </summary>
/// <remarks>
/// An ephemeral member whose entry goes silent is removed automatically, together with its data. So before it acknowledges a job of which
/// it may have the only copy, it sets a flag in its entry that prevents the removal. See docs/internals/membership.md.
/// </remarks>
internal sealed class DiscoveryLoop(
    NodeOptions nodeOptions, NodeId self, MemberMeta meta, MembershipLoop membership, AesGcmPacketCipher? cipher, DeploymentLog log)
{
    private const int ConflictPauseMsMax = 100;
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(20);

    private readonly DiscoveryOptions _options = nodeOptions.Discovery!;
    private readonly string _scope = nodeOptions.Discovery!.ScopeOf(nodeOptions.Cluster);
    private readonly RenewalTracker _renewals = new(nodeOptions.Discovery!.SilenceTimeout, nodeOptions.Clock);
    private readonly RemovalGuard _guard = new(nodeOptions.Discovery!.SilenceTimeout, nodeOptions.Clock);
    private readonly TaskCompletionSource _firstRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile List<ListedMember> _contacted = [];
    private volatile string _notJoinedReason = DiscoveryAdvice.NotRead;
    private volatile string? _problem;
    private volatile SeedList? _running;
    private long? _failedAt;

    // The flag that the current round writes, or null. It completes once the flag is in the table and protects this member.
    private TaskCompletionSource? _flag;

    /// <inheritdoc cref="JoinAdvice"/>
    public string NotJoinedReason => _notJoinedReason;

    /// <summary>Describes a discovery problem of a node that has already joined, and what to do. It is null if there is none.</summary>
    public string? Problem => _problem;

    /// <summary>
    /// The addresses of the members that renew their entries, which replace a platform's list of instances. It is null while they can't be
    /// determined.
    /// </summary>
    public SeedList? Running => _running;

    /// <summary>Completes when the list has been read for the first time, and the calls to its members are queued.</summary>
    public Task FirstRead => _firstRead.Task;

    /// <summary>The listed addresses at which the node had not reached a member when it last read the list.</summary>
    public IEnumerable<string> UnreachedAddresses => _contacted.Select(static entry => entry.Address);

    private bool ReachesMajority => AcknowledgmentVeto.ReachesMajority(membership.Members, self);

    /// <summary>
    /// Returns false if a stored job must not be acknowledged, because the other members might remove this member with the only copy.
    /// </summary>
    public ValueTask<bool> MayAcknowledgeAsync(Command command, Submitted reply, CancellationToken cancel) =>
        nodeOptions.Ephemeral && AcknowledgmentVeto.NeedsFlag(command, reply, membership.Members, self) ? FlagAsync(cancel) : new(true);

    /// <summary>Flags this member's registration. Returns false if the table doesn't have the flag in time.</summary>
    public async ValueTask<bool> FlagAsync(CancellationToken cancel)
    {
        var flagged = _guard.RequestFlagAsync();
        await flagged.WaitAsync(_options.WaitTime, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return flagged.IsCompleted;
    }

    /// <summary>
    /// Returns the IDs of the nodes that may accept a call to an address, or an empty list if any node may. The address may have passed to
    /// another deployment, which this node must not join.
    /// </summary>
    public IEnumerable<NodeId> ExpectedAt(string address, MembersSnapshot members)
    {
        if (nodeOptions.Seeds.Any(seed => seed.ToString() == address)) return [];
        var known = members.Members.Values.Where(member => member.Meta.GrpcAddress == address);
        var contacted = _contacted.Where(entry => entry.Address == address);
        // This node's own ID keeps the list from being empty, which would let any node accept the call.
        return [self, .. known.Select(static member => member.Id), .. contacted.Select(static entry => entry.Id)];
    }

    /// <summary>Runs until the node stops. If the node won't come back with its data, it then removes its entry from the list.</summary>
    public async Task RunAsync(bool hasData, Func<bool> isGonePermanently, Func<bool> isDegraded, CancellationToken stopping)
    {
        if (hasData && nodeOptions.Ephemeral) _guard.OnRestarted();

        // Existing data or seeds determine the cluster. A node that also searched the list could merge that cluster with another.
        // A member that waits for a peer renews its entry meanwhile, because all addresses may have changed.
        if ((hasData || nodeOptions.Seeds.Count > 0) && !membership.MustReachPeer)
            await membership.Joined.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stopping.IsCancellationRequested)
        {
            var isMember = membership.IsReady || membership.MustReachPeer;
            if (isMember) _flag = _guard.BeginRound(hasCopies: ReachesMajority && !isDegraded());
            var exception = await RoundAsync(isMember ? RenewAsync : SearchAsync, RoundTimeout, stopping).ConfigureAwait(false);
            if (exception is not null && !stopping.IsCancellationRequested) OnFailure(exception);
            var pause = Task.Delay(exception is not null
                ? _options.WaitTime
                : isMember ? _options.Period : _options.SearchPeriod, stopping);
            await Task.WhenAny(pause, isMember ? _guard.FlagRequested : membership.Joined).ConfigureAwait(false);
        }

        // If this fails, the entry is simply no longer renewed, as after a crash.
        if (membership.IsReady && isGonePermanently())
            await RoundAsync(UnlistAsync, _options.UnregisterTimeout, CancellationToken.None).ConfigureAwait(false);
    }

    // Reads the list and runs a step, and returns any exception. A step returns false if another node has written first, and is then
    // repeated with a fresh list.
    private async Task<Exception?> RoundAsync(Func<ListRead, Task<bool>> step, TimeSpan time, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(time);
        try
        {
            while (!await step(await ReadAsync(limit.Token).ConfigureAwait(false)).ConfigureAwait(false))
                await Task.Delay(RandomNumberGenerator.GetInt32(ConflictPauseMsMax), limit.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The store runs code of the application and of its database provider, so it can throw anything.
            return exception;
        }
    }

    private async Task<bool> SearchAsync(ListRead read)
    {
        var view = read.View;
        // A node that is already listed created the cluster earlier, and then missed the database's response or crashed. That doesn't apply
        // to a node that has left, which may just have failed to remove its entry.
        if ((view.IsListed && !membership.HadLeft) || MayCreateCluster(view))
        {
            if (!view.IsListed && !await TryWriteAsync(read, [view.LocalEntry]).ConfigureAwait(false)) return false;
            membership.Bootstrap();
            return true;
        }

        _notJoinedReason = DiscoveryAdvice.NotJoinedReason(view);
        Contact(view.ToJoin);
        return true;
    }

    // A new cluster may start only if no listed node is running. Unless the operator allows it or this is development, none may have had a
    // persistent disk either. After a failure of the store, existing members first get time to list themselves.
    private bool MayCreateCluster(DiscoveryView view) => view.IsAbandoned
        && (_failedAt is not { } failed || nodeOptions.Clock.GetElapsedTime(failed) >= _options.Period)
        && (nodeOptions.Bootstrap || _options.IsDevelopment || view.All.All(static entry => entry.AllEphemeral));

    private async Task<bool> RenewAsync(ListRead read)
    {
        var view = read.View;
        Contact(view.Unreached);
        if (!await TryWriteAsync(read, view.Renewed).ConfigureAwait(false)) return false;
        _guard.OnRenewed(_flag, ReachesMajority);
        // A silent entry doesn't prove that its instance is gone, so a minority must not remove the other members.
        _running = ReachesMajority ? new SeedList(view.Addresses, IsOnlySelf: false) : null;
        Report(DiscoveryAdvice.SecondCluster(_options.Store, view.OtherClusterMembers), problem => log.SecondCluster(problem));
        return true;
    }

    private async Task<bool> UnlistAsync(ListRead read) =>
        read.View.WithoutLocalEntry is not { } remaining || await TryWriteAsync(read, remaining).ConfigureAwait(false);

    private void Contact(List<ListedMember> entries)
    {
        _contacted = entries;
        membership.OnDiscovered([.. UnreachedAddresses]);
        _firstRead.TrySetResult();
    }

    private void OnFailure(Exception exception)
    {
        _renewals.OnFailure();
        _failedAt = nodeOptions.Clock.GetTimestamp();
        _running = null;
        _notJoinedReason = DiscoveryAdvice.StoreUnusable(_options.Store, exception);
        if (membership.IsReady)
            Report($"The node works, but new instances may not find it: {_notJoinedReason}", problem => log.DiscoveryFails(problem));
    }

    private void Report(string? problem, Action<string> warn)
    {
        if (problem == _problem) return;
        if (problem is null) log.DiscoveryWorks();
        else warn(problem);
        _problem = problem;
    }

    // A database provider may block or ignore the token, and must not delay the node's shutdown.
    private async Task<ListRead> ReadAsync(CancellationToken cancel)
    {
        var stored = await Task.Run(() => _options.Store.ReadAsync(_scope, cancel), cancel).WaitAsync(cancel).ConfigureAwait(false);
        var list = stored is null ? [] : ListedMember.Parse(stored.Text);
        _renewals.OnRead(list);
        var members = membership.Members;
        return new ListRead(stored, new DiscoveryView(list, CreateLocalEntry(members), members, _renewals), cancel);
    }

    private Task<bool> TryWriteAsync(ListRead read, List<ListedMember> list) =>
        Task.Run(() => _options.Store.TryWriteAsync(_scope, read.Stored, ListedMember.Format(list), read.Cancel))
            .WaitAsync(read.Cancel);

    private ListedMember CreateLocalEntry(MembersSnapshot members)
    {
        var keys = cipher?.Ring.Keys.Select(static key => key.Fingerprint).ToList() ?? [];
        var allEphemeral = nodeOptions.Ephemeral
            && members.Members.Values.All(static member => member.Meta.IsEphemeral || member.State == MemberState.Left);
        return new ListedMember($"{self}", Environment.MachineName, meta.GrpcAddress, $"{self}", keys, allEphemeral, DateTimeOffset.UtcNow)
        {
            HasSoleCopies = _flag is not null,
        };
    }

    private sealed record ListRead(StoredMembers? Stored, DiscoveryView View, CancellationToken Cancel);
}
