using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Majority;

/// <summary>
/// Voters tell claims apart by their tokens, and the clocks of two planners may give the same stamp. So each planner takes only stamps
/// with a remainder of its own. A voter has its place in the list; other nodes share the rest by their IDs.
/// </summary>
internal static class MajorityTokens
{
    private const int Remainders = 64;
    private const int OfVoters = 16;

    public static ulong Next(HybridLogicalClock clock, Now now, NodeId planner, IReadOnlyList<NodeId> voters)
    {
        var place = voters.TakeWhile(voter => voter != planner).Count();
        var own = place < Math.Min(voters.Count, OfVoters) ? (ulong)place : OfVoters + (planner.Value % (Remainders - OfVoters));
        var token = clock.Tick(now).Value;
        while (token % Remainders != own) token = clock.Tick(now).Value;
        return token;
    }
}
