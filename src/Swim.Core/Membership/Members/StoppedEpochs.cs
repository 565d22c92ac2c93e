using System.Collections.Immutable;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The latest epochs in which each member was stopped in order. There are several, since an attempt can outlast quick restarts of its
/// executor: the planner waits for the worker's lease first.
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
