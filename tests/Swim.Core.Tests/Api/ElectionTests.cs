using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>The votes for a centre.</summary>
public sealed class ElectionTests
{
    private readonly KernelCluster _cluster = new(5);

    [Fact]
    public void A_new_vote_takes_back_the_earlier_one_and_a_tie_goes_to_the_lowest_ID()
    {
        Assert.Equal([(4, 3), (2, 1)], Elect(1, (1, 4), (2, 4), (3, 4), (4, 2)));
        Assert.Equal([(2, 2), (4, 2)], Elect(2, (1, 2), (2, 4)));
        Assert.Equal([(4, 3), (2, 1)], Elect(3, (1, 4)));
    }

    [Fact]
    public void Only_live_members_vote_and_are_voted_for_and_strangers_do_neither()
    {
        Elect(1, (1, 5), (2, 5), (3, 2), (5, 2), (4, 77), (77, 2));
        _cluster.RunFor(2_000);
        _cluster.Kill(5);
        Assert.Equal([(2, 1)], Elect(1));
    }

    [Fact]
    public void Each_side_of_a_partition_has_a_leader_and_afterwards_all_votes_count_once()
    {
        Elect(1, (1, 3), (2, 3), (3, 1), (4, 3), (5, 3));
        _cluster.RunFor(2_000);
        _cluster.Cut(4, 5);
        _cluster.RunFor(5_000);
        Assert.Equal([(2, 2), (1, 1)], Elect(1, (1, 2), (2, 1), (3, 2)));
        Assert.Equal([(4, 1), (5, 1)], Elect(4, (4, 5), (5, 4)));
        _cluster.Heal();
        _cluster.RunFor(10_000);
        Assert.Equal([(2, 2), (1, 1), (4, 1), (5, 1)], Elect(5));
    }

    [Fact]
    public void The_register_of_a_voter_stays_small_however_often_it_changes_its_mind()
    {
        var totals = Enumerable.Range(1, 1_000).Aggregate(VoterTotals.None, static (so, turn) => so.VoteFor(new NodeId((ulong)(1 + (turn % 40)))));
        var reader = new MessagePackReader(CellPayloads.Write(totals.Write));
        var read = VoterTotals.Read(ref reader);
        Assert.Equal(16, read.Totals.Count);
        Assert.True(read.IsFor(new NodeId(1)));
    }

    [Theory]
    [InlineData("9193070200")]
    [InlineData("929307010093080100")]
    [InlineData("9193070001")]
    public void A_register_with_another_number_of_votes_than_one_is_malformed(string hex) =>
        Assert.Throws<MessagePackSerializationException>(() =>
        {
            var reader = new MessagePackReader(Convert.FromHexString(hex));
            VoterTotals.Read(ref reader);
        });

    private List<(int Candidate, int Votes)> Elect(int at, params (int Voter, int Candidate)[] votes)
    {
        var ballots = votes.Select(static vote => new Ballot(new NodeId((ulong)vote.Voter), new NodeId((ulong)vote.Candidate)));
        var counted = Assert.IsType<VotesCounted>(_cluster.Ask(at, new ElectCommand([.. ballots])));
        return [.. counted.Counts.Select(static count => ((int)count.Candidate.Value, count.Votes))];
    }
}
