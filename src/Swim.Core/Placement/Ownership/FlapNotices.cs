using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Ownership;

/// <summary>A member died and came back again and again: this node gives it new tasks only where nobody else can run them.</summary>
public sealed record MemberFlaps(NodeId Id, string Name) : Notice;

/// <summary>A member that flapped was quiet for long enough: it gets new tasks as any other.</summary>
public sealed record MemberSteady(NodeId Id, string Name) : Notice;

/// <summary>Tells who begins to flap and who ceases to.</summary>
internal static class FlapNotices
{
    /// <summary>What is new in <paramref name="now"/>.</summary>
    public static void Tell(Placement? before, Placement now, Outbox outbox)
    {
        foreach (var id in now.Flapping)
        {
            if (before?.IsFlapping(id) != true) outbox.Notify(new MemberFlaps(id, now.NameOf(id)));
        }

        foreach (var id in (before ?? now).Flapping)
        {
            if (!now.IsFlapping(id)) outbox.Notify(new MemberSteady(id, now.NameOf(id)));
        }
    }
}
