using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Selects the helpers for an indirect probe: the members that are asked to ping an unresponsive target (SWIM section 3.1). A helper must
/// be alive and share a protocol version with the target. Members in other zones are preferred, because their route to the target has the
/// least in common with this node's route. More helpers are used while packet loss is high.
/// </summary>
internal sealed class HelperSelector(Roster roster, SwimOptions options, Prng prng, LossMeter loss)
{
    // The sample is large enough to include other zones, and small enough that a large cluster costs no more than a small one.
    private const int CandidatesPerHelper = 4;

    /// <summary>The number of helpers to ask at the current packet loss.</summary>
    public int Count => options.IndirectProbes + (loss.PerMille > options.LossPerMilleHigh ? options.IndirectProbesMoreWhenLossy : 0);

    /// <summary>
    /// Returns up to <paramref name="count"/> helpers for <paramref name="target"/>, excluding those that were already
    /// <paramref name="asked"/>.
    /// </summary>
    public List<NodeId> Choose(int count, NodeId target, IReadOnlyCollection<NodeId> asked)
    {
        if (count <= 0) return [];
        var candidates = roster.Live.PickRandom(prng, CandidatesPerHelper * count + asked.Count, target);
        var versions = roster.Table.Find(target)?.Meta.Versions ?? roster.Versions;
        candidates.RemoveAll(id => asked.Contains(id) || roster.Table.Find(id) is not { State: MemberState.Alive } helper
            || !helper.Meta.Versions.Meets(versions));
        prng.Shuffle(candidates);
        // The sort is stable, so the order stays random both inside and outside the local zone.
        return [.. candidates.OrderBy(IsInLocalZone).Take(count)];
    }

    private bool IsInLocalZone(NodeId id) => roster.Table.Find(id)!.Meta.Zone == roster.Local.Record.Meta.Zone;
}
