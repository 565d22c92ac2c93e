using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>Remembers with which members this node has completed a repair since its start.</summary>
internal sealed class CopiedPeers(ReplicaCall call)
{
    private static readonly TimeSpan PartnerPatience = TimeSpan.FromSeconds(30);

    // The life of each member and the ring at the last repair. They are zero if the member has been away since.
    private readonly SortedDictionary<NodeId, (ulong Epoch, ulong Ring)> _copies = [];
    private readonly SortedSet<NodeId> _copiedSinceRemoval = [];
    private long? _awaitsUntilTicks;

    /// <summary>True once it has repaired with any member, also with one that has gone since.</summary>
    public bool HasAny { get; private set; }

    /// <summary>The members that have returned, until the next repair with them is complete.</summary>
    public IEnumerable<NodeId> Unrepaired => _copies.Where(static copy => copy.Value == default).Select(static copy => copy.Key);

    /// <summary>True after a start as one of two, while a stop of the other would leave this node unable to answer alone.</summary>
    public bool AwaitsPartner =>
        !HasAny && call.Now.Ticks < _awaitsUntilTicks && call.Placement.Partner is { } partner && !call.Placement.IsDown(partner);

    public bool Has(NodeId peer) => _copies.ContainsKey(peer);

    /// <summary>The same since a dead member last lost its place. What only those two held now has one copy.</summary>
    public bool HasSinceRemoval(NodeId peer) => _copiedSinceRemoval.Contains(peer);

    /// <summary>True where the member has stopped in order, and is not known to have worked alone since the last repair.</summary>
    public bool IsStoppedAndCopied(NodeId peer) =>
        _copies.TryGetValue(peer, out var copy) && copy == (call.Placement.EpochOf(peer), call.Placement.Map.Fingerprint)
        && call.Placement.WasStopped(peer, copy.Epoch);

    /// <summary>True where a member that is down can be removed without force.</summary>
    public bool MayRemove(NodeId member) =>
        call.Placement.LiveMembers * 2 > call.Placement.Map.Members.Length
        || (member == call.Placement.Partner && call.Placement.Map.Replicas > 1 && IsStoppedAndCopied(member));

    /// <summary>The command that removes a member.</summary>
    public string RemovalOf(NodeId member) => MayRemove(member) ? $"swim remove {member}" : $"swim remove --force {member}";

    public void OnCopied(NodeId peer, ulong ring)
    {
        _copies[peer] = (call.Placement.EpochOf(peer), ring);
        _copiedSinceRemoval.Add(peer);
        HasAny = true;
    }

    /// <summary>The members have changed, and those that have <paramref name="returned"/> may bring work of their own.</summary>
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
