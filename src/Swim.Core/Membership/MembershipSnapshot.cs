namespace Swim.Core.Membership;

/// <summary>A snapshot of one node's membership metrics.</summary>
/// <param name="HealthScore">The value of <see cref="MembershipCore.HealthScore"/>.</param>
/// <param name="LossPerMille">The value of <see cref="MembershipCore.LossPerMille"/>.</param>
/// <param name="Suspicions">The number of running suspicions.</param>
/// <param name="News">The number of members for which an update is waiting to be gossiped.</param>
/// <param name="ViewMismatches">The number of probe responses since startup whose sender had a different member table.</param>
/// <param name="Coordinate">This node's network coordinate, from which round-trip times are estimated.</param>
internal sealed record MembershipSnapshot(
    int HealthScore, int LossPerMille, int Suspicions, int News, long ViewMismatches, Coordinate Coordinate);
