using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Counts the votes for a centre, with a PN-counter for each candidate. The result is advice: two sides of a partition each have a leader.
/// </summary>
internal static class Election
{
    /// <summary>What the system bucket has of a voter.</summary>
    public static VoterTotals TotalsOf(CellStore store, NodeId voter)
    {
        var key = VoterTotals.KeyOf(voter);
        var cell = store.Find(Buckets.System)?.Find(SystemCells.Id)?.Find(key.Kind, key.Subkey);
        return cell is null ? VoterTotals.None : CellPayloads.Read(cell, VoterTotals.Read);
    }

    /// <summary>The live members that have votes of live members: most votes first, then the lowest ID.</summary>
    public static VoteCount[] Count(CellStore store, Placement placement)
    {
        var counters = new SortedDictionary<NodeId, PnCounter>();
        foreach (var voter in placement.LivePeers.Append(placement.Self))
        {
            foreach (var total in TotalsOf(store, voter).Totals.Where(total => !placement.IsDown(total.Candidate)))
            {
                if (!counters.TryGetValue(total.Candidate, out var counter)) counters[total.Candidate] = counter = new PnCounter();
                counter.Add(voter.Value, total.Given);
                counter.Add(voter.Value, -total.TakenBack);
            }
        }

        var counts = counters.Select(static pair => new VoteCount(pair.Key, (int)pair.Value.Value));
        return [.. counts.Where(static count => count.Votes > 0).OrderByDescending(static count => count.Votes)];
    }
}
