using Swim.Core.Contract;

namespace Swim.Core.Membership;

/// <summary>
/// Tracks the membership timers of which only one of each kind may be pending. Timers can't be cancelled, so setting a timer again makes
/// the earlier timer stale, and that timer is ignored when it fires.
/// </summary>
internal sealed class SingleTimerSet
{
    private readonly long?[] _dueTicksByKind = new long?[Enum.GetValues<MembershipTimer>().Length + 1];

    /// <summary>Returns true if a timer of this kind is pending.</summary>
    public bool IsArmed(MembershipTimer kind) => _dueTicksByKind[(int)kind] is not null;

    /// <summary>Sets the timer for <paramref name="dueTicks"/>, replacing any pending timer of this kind.</summary>
    public void Arm(MembershipTimer kind, long dueTicks, Outbox outbox)
    {
        _dueTicksByKind[(int)kind] = dueTicks;
        outbox.SetTimer(new NodeTimer((int)kind, 0, dueTicks), dueTicks);
    }

    /// <summary>Sets the timer for <paramref name="dueTicks"/>, unless it is already due by then.</summary>
    public void ArmNoLater(MembershipTimer kind, long dueTicks, Outbox outbox)
    {
        if (_dueTicksByKind[(int)kind] is not { } due || due > dueTicks) Arm(kind, dueTicks, outbox);
    }

    /// <summary>Marks <paramref name="timer"/> as fired. Returns false if it is stale.</summary>
    public bool TryTake(NodeTimer timer)
    {
        if (_dueTicksByKind[timer.Kind] != timer.Token) return false;
        _dueTicksByKind[timer.Kind] = null;
        return true;
    }
}
