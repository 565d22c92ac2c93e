using System.Collections.Immutable;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// An immutable record of the latest epochs (runs of a node's process) in which each member shut down gracefully. It lets a planner tell
/// whether an attempt was interrupted by a shutdown or by a crash. Several epochs are kept, because the planner first waits for the
/// worker's lease to expire, and the node that ran the attempt can restart more than once in that time.
/// </summary>
internal sealed class StoppedEpochs
{
    private readonly ImmutableDictionary<NodeId, ImmutableArray<ulong>> _byMember;

    private StoppedEpochs(ImmutableDictionary<NodeId, ImmutableArray<ulong>> byMember) => _byMember = byMember;

    public static StoppedEpochs None { get; } = new([]);

    public ImmutableArray<ulong> Of(NodeId member) => _byMember.GetValueOrDefault(member, []);

    public StoppedEpochs With(NodeId member, ulong epoch) =>
        new(_byMember.SetItem(member, [.. Of(member).Union([epoch]).Order().TakeLast(KnownMembers.StoppedEpochsMax)]));

    public StoppedEpochs Without(NodeId member) => new(_byMember.Remove(member));
}
