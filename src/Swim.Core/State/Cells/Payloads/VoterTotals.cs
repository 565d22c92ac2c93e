using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>How often one voter has given its vote to a candidate, and how often it has taken it back.</summary>
internal readonly record struct VoteTotal(NodeId Candidate, uint Given, uint TakenBack);

/// <summary>One voter's part of the PN-counters of all candidates: the value of its register. Immutable.</summary>
/// <param name="Totals">The candidate that has its vote comes last.</param>
internal sealed record VoterTotals(IReadOnlyList<VoteTotal> Totals)
{
    // Totals that cancel out count for nothing, so the oldest can be dropped.
    private const int CandidatesMax = 16;

    /// <summary>Of a member that has never voted.</summary>
    public static VoterTotals None { get; } = new([]);

    public static CellKey KeyOf(NodeId voter) => new(SystemCells.Id, CellKind.Votes, new Subkey(voter.Value));

    /// <summary>Reads what <see cref="Write"/> wrote, and refuses a voter with more than one vote.</summary>
    public static VoterTotals Read(ref MessagePackReader reader)
    {
        var count = reader.ReadArrayHeader();
        Malformed.Unless(count <= CandidatesMax, "a voter has totals for a few candidates");
        var totals = new VoteTotal[count];
        for (var at = 0; at < count; at++)
        {
            totals[at] = reader.ReadFields(3, static (ref from) => new VoteTotal(new(from.ReadUInt64()), from.ReadUInt32(), from.ReadUInt32()));
            var left = (long)totals[at].Given - totals[at].TakenBack;
            Malformed.Unless(left == (at == count - 1 ? 1 : 0), "a voter has one vote");
        }

        return new VoterTotals(totals);
    }

    /// <summary>True where that candidate has the vote.</summary>
    public bool IsFor(NodeId candidate) => Totals is [.., var last] && last.Candidate == candidate;

    /// <summary>The earlier vote is taken back, and <paramref name="candidate"/> gets it.</summary>
    public VoterTotals VoteFor(NodeId candidate)
    {
        var before = Totals.FirstOrDefault(total => total.Candidate == candidate).Given % uint.MaxValue;
        var others = Totals.Where(total => total.Candidate != candidate).Select(static total => total with { TakenBack = total.Given });
        return new VoterTotals([.. others.TakeLast(CandidatesMax - 1), new VoteTotal(candidate, before + 1, before)]);
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Totals.Count);
        foreach (var total in Totals)
        {
            writer.WriteArrayHeader(3);
            writer.Write(total.Candidate.Value);
            writer.Write(total.Given);
            writer.Write(total.TakenBack);
        }
    }
}
