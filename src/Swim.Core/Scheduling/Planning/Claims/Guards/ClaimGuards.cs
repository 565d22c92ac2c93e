namespace Swim.Core.Scheduling;

/// <summary>A planner's instance of each <see cref="ClaimGuard"/>.</summary>
internal sealed class ClaimGuards(Unguarded unguarded, ExclusiveGuard exclusive, LeaseGuard lease, TermGuard term)
{
    public ClaimGuard this[GuardKind kind] => kind switch
    {
        GuardKind.Exclusive => exclusive,
        GuardKind.Lease => lease,
        GuardKind.Term => term,
        _ => unguarded,
    };
}
