using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Reports that a member is flapping: it has repeatedly died and returned. This node gives it new tasks only if no other member can run
/// them.
/// </summary>
internal sealed record MemberFlaps(NodeId Id, string Name) : Notice;

/// <summary>Reports that a flapping member has been stable for long enough to get new tasks again.</summary>
internal sealed record MemberSteady(NodeId Id, string Name) : Notice;

/// <summary>Notifies the operator when a member starts or stops flapping.</summary>
internal static class FlapNotices
{
    /// <summary>Adds a notice for each member whose flapping status differs between the two placements.</summary>
    public static void ReportChanges(PlacementView? previous, PlacementView current, Outbox outbox)
    {
        foreach (var id in current.Flapping)
        {
            if (previous?.IsFlapping(id) != true) outbox.Notify(new MemberFlaps(id, current.NameOf(id)));
        }

        foreach (var id in (previous ?? current).Flapping)
        {
            if (!current.IsFlapping(id)) outbox.Notify(new MemberSteady(id, current.NameOf(id)));
        }
    }
}
