namespace Swim.Core.Membership;

/// <summary>
/// The fields by which the records of one member are ordered. The higher value is the newer information. The order is total, so taking the
/// maximum is idempotent, commutative and associative.
/// </summary>
/// <param name="Epoch">A counter that the member raises at each start.</param>
/// <param name="Incarnation">A counter within the epoch that only the member itself raises, for example to refute a suspicion.</param>
/// <param name="State">Whether the member is believed to be alive, suspect, dead or left.</param>
internal readonly record struct Standing(ulong Epoch, ulong Incarnation, MemberState State)
{
    /// <summary>
    /// Returns true if <paramref name="other"/> overrides this value. The order is that of SWIM (Das et al. 2002, section 4.2) with epochs
    /// added. Unlike in the paper, a higher incarnation also overrides dead, so that a member that was falsely declared dead can return.
    /// </summary>
    public bool IsBelow(Standing other) => other switch
    {
        _ when other.Epoch != Epoch => other.Epoch > Epoch,
        _ when other.HasLeft != HasLeft => other.HasLeft,
        _ when other.Incarnation != Incarnation => other.Incarnation > Incarnation,
        _ => other.State > State,
    };

    private bool HasLeft => State == MemberState.Left;
}
