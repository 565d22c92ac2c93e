using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>The slot that was chosen for an attempt, and the task's preferred node at that time, if it has one.</summary>
internal readonly record struct ChosenSlot(SlotSource Source, NodeId? Home)
{
    /// <summary>Stands in for the slot of an attempt that has waited too long for one.</summary>
    public static ChosenSlot None => new() { IsNone = true };

    public bool IsNone { get; private init; }

    /// <summary>The token on which a majority has granted a lease while the slot was reserved, or 0 if there is no lease.</summary>
    public ulong LeaseToken { get; init; }

    public bool HasLease => LeaseToken != 0;
}
