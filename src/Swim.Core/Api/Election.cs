using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Counts the votes of <c>swim elect</c>, which recommends a node as the central scheduler. Each voter's totals are stored in the system
/// bucket, and a PN-counter for each candidate sums them. The result is only advice, because each side of a partition can have its own
/// winner.
/// </summary>
internal static class Election
{
    /// <summary>Returns the voter's stored totals: how often it has given its vote to each candidate, and taken it back.</summary>
    public static VoterTotals TotalsOf(CellStore store, NodeId voter)
    {
        var key = VoterTotals.KeyOf(voter);
        var cell = store.Find(Buckets.System)?.Find(SystemCells.Id)?.Find(key.Kind, key.Subkey);
        return cell is null ? VoterTotals.None : CellPayloads.Read(cell, VoterTotals.Read);
    }

    /// <summary>
    /// Returns the live members that have votes from live members. They are ordered by the most votes, and then by the lowest ID.
    /// </summary>
    public static VoteCount[] Count(CellStore store, PlacementView placement)
    {
        var counters = new SortedDictionary<NodeId, PnCounter>();
        foreach (var voter in placement.LivePeers.Append(placement.Self))
        {
            foreach (var total in TotalsOf(store, voter).Totals.Where(total => !placement.IsDown(total.Candidate)))
            {
                if (!counters.TryGetValue(total.Candidate, out var counter)) counters[total.Candidate] = counter = new PnCounter();
                counter.Add(voter.Value, total.Cast);
                counter.Add(voter.Value, -total.Withdrawn);
            }
        }

        var counts = counters.Select(static pair => new VoteCount(pair.Key, (int)pair.Value.Value));
        return [.. counts.Where(static count => count.Votes > 0).OrderByDescending(static count => count.Votes)];
    }
}
