using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Remembers the members with which this node has completed a repair since it started. After such a repair, this node has everything that
/// the member stored for it. That decides, for example, whether one node of two may answer lookups alone, and whether a member can be
/// removed safely.
/// </summary>
internal sealed class CopiedPeers(ReplicaCall call)
{
    private static readonly TimeSpan PartnerPatience = TimeSpan.FromSeconds(30);

    // The peer's epoch and the ring's fingerprint at the last repair. Both are zero if the peer has been down since.
    private readonly SortedDictionary<NodeId, (ulong Epoch, ulong Ring)> _copies = [];
    private readonly SortedSet<NodeId> _copiedSinceRemoval = [];
    private long? _awaitsUntilTicks;

    /// <summary>True once this node has repaired with any member, even a member that has gone since.</summary>
    public bool HasAny { get; private set; }

    /// <summary>The members that have returned after being down, and haven't been repaired with since.</summary>
    public IEnumerable<NodeId> Unrepaired => _copies.Where(static copy => copy.Value == default).Select(static copy => copy.Key);

    /// <summary>
    /// True shortly after this node has started in a two-member cluster, until it has repaired with its partner. If the partner stopped
    /// during this time, this node couldn't answer alone.
    /// </summary>
    public bool AwaitsPartner =>
        !HasAny && call.Now.Ticks < _awaitsUntilTicks && call.Placement.Partner is { } partner && !call.Placement.IsDown(partner);

    public bool Has(NodeId peer) => _copies.ContainsKey(peer);

    /// <summary>
    /// Returns true if this node has repaired with the peer since a dead member was last removed. Data that only the peer and the removed
    /// member stored has a single copy until then.
    /// </summary>
    public bool HasSinceRemoval(NodeId peer) => _copiedSinceRemoval.Contains(peer);

    /// <summary>Returns true if the peer has shut down gracefully, and isn't known to have worked alone since the last repair.</summary>
    public bool IsStoppedAndCopied(NodeId peer) =>
        _copies.TryGetValue(peer, out var copy) && copy == (call.Placement.EpochOf(peer), call.Placement.Map.Fingerprint)
        && call.Placement.WasStopped(peer, copy.Epoch);

    /// <summary>
    /// Returns true if a member that is down can be removed without <c>--force</c>. That requires a live majority, or a partner that has
    /// shut down gracefully and whose data is here.
    /// </summary>
    public bool MayRemove(NodeId member) =>
        call.Placement.LiveMembers * 2 > call.Placement.Map.Members.Length
        || (member == call.Placement.Partner && call.Placement.Map.Replicas > 1 && IsStoppedAndCopied(member));

    /// <summary>Returns the command line that an operator can use to remove the member.</summary>
    public string RemovalOf(NodeId member) => MayRemove(member) ? $"swim remove {member}" : $"swim remove --force {member}";

    public void OnCopied(NodeId peer, ulong ring)
    {
        _copies[peer] = (call.Placement.EpochOf(peer), ring);
        _copiedSinceRemoval.Add(peer);
        HasAny = true;
    }

    /// <summary>
    /// Handles a change of the members. The peers that have <paramref name="returned"/> may bring new work, so earlier repairs with them
    /// are outdated.
    /// </summary>
    public void OnPlacement(Placement? previous, IEnumerable<NodeId> returned)
    {
        var hasRemoval = previous?.OtherHolders.Any(member => previous.IsDown(member) && call.Placement.HasLeft(member)) == true;
        if (hasRemoval) _copiedSinceRemoval.Clear();
        _copiedSinceRemoval.RemoveWhere(peer => call.Placement.Find(peer) is null);
        _awaitsUntilTicks ??= call.Placement.LivePeers.Any() ? call.Now.After(PartnerPatience) : long.MinValue;
        foreach (var peer in returned.Where(Has)) _copies[peer] = default;
        foreach (var peer in _copies.Keys.Where(peer => call.Placement.Find(peer) is null).ToList()) _copies.Remove(peer);
    }
}
