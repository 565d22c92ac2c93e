using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>How many times one voter has voted for a candidate, and how many times it has withdrawn that vote.</summary>
internal readonly record struct VoteTotal(NodeId Candidate, uint Cast, uint Withdrawn);

/// <summary>
/// The immutable payload of the cell that holds one member's votes in the election of a central scheduler, which is an optional node that
/// plans all workflows (<c>swim elect</c>). A candidate's votes form a PN-counter (a CRDT with separate totals of increments and
/// decrements), and this payload is one voter's share of those counters.
/// </summary>
/// <param name="Totals">The totals for each candidate. The candidate that currently has the vote is last.</param>
internal sealed record VoterTotals(IReadOnlyList<VoteTotal> Totals)
{
    // The totals of earlier candidates cancel out, so the oldest can be dropped.
    private const int CandidatesMax = 16;

    /// <summary>The totals of a member that has never voted.</summary>
    public static VoterTotals None { get; } = new([]);

    public static CellKey KeyOf(NodeId voter) => new(SystemCells.Id, CellKind.Votes, new Subkey(voter.Value));

    /// <summary>Reads the form that <see cref="Write"/> writes, and rejects a voter that has more than one active vote.</summary>
    public static VoterTotals Read(ref MessagePackReader reader)
    {
        var count = reader.ReadArrayHeader();
        Malformed.ThrowUnless(count <= CandidatesMax, "a voter has totals for a few candidates");
        var totals = new VoteTotal[count];
        for (var index = 0; index < count; index++)
        {
            totals[index] =
                reader.ReadFields(3, static (ref from) => new VoteTotal(new(from.ReadUInt64()), from.ReadUInt32(), from.ReadUInt32()));
            var activeVotes = (long)totals[index].Cast - totals[index].Withdrawn;
            Malformed.ThrowUnless(activeVotes == (index == count - 1 ? 1 : 0), "a voter has one vote");
        }

        return new VoterTotals(totals);
    }

    /// <summary>Returns true if the candidate currently has this voter's vote.</summary>
    public bool IsFor(NodeId candidate) => Totals is [.., var last] && last.Candidate == candidate;

    /// <summary>Returns new totals in which the previous vote is withdrawn and <paramref name="candidate"/> has the vote.</summary>
    public VoterTotals VoteFor(NodeId candidate)
    {
        // The modulo restarts the count at 0 instead of letting it overflow.
        var previousCount = Totals.FirstOrDefault(total => total.Candidate == candidate).Cast % uint.MaxValue;
        var others = Totals.Where(total => total.Candidate != candidate).Select(static total => total with { Withdrawn = total.Cast });
        return new VoterTotals([.. others.TakeLast(CandidatesMax - 1), new VoteTotal(candidate, previousCount + 1, previousCount)]);
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Totals.Count);
        foreach (var total in Totals)
        {
            writer.WriteArrayHeader(3);
            writer.Write(total.Candidate.Value);
            writer.Write(total.Cast);
            writer.Write(total.Withdrawn);
        }
    }
}
