using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Creates fencing tokens that differ between planners. Voters tell claims apart by their tokens, but two planners' clocks can produce the
/// same timestamp. So each planner uses only timestamps with its own remainder modulo 64. A voter's remainder is its index in the list of
/// voters, and other nodes share the rest by their IDs.
/// </summary>
internal static class MajorityTokens
{
    private const int Remainders = 64;
    private const int VoterRemainders = 16;

    public static ulong Next(HybridLogicalClock clock, Now now, NodeId planner, IReadOnlyList<NodeId> voters)
    {
        var voterIndex = voters.TakeWhile(voter => voter != planner).Count();
        var remainder = voterIndex < Math.Min(voters.Count, VoterRemainders)
            ? (ulong)voterIndex
            : VoterRemainders + (planner.Value % (Remainders - VoterRemainders));
        var token = clock.Tick(now).Value;
        while (token % Remainders != remainder) token = clock.Tick(now).Value;
        return token;
    }
}
