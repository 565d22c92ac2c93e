using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>A dead ephemeral member is removed only once its platform has dropped it too.</summary>
public sealed class DroppedMembersTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);
    private readonly VirtualCluster _cluster = new(1);

    [Fact]
    public void It_is_removed_two_minutes_after_the_name_has_ceased_to_list_it()
    {
        StartThreeAndCrashOne();
        List(0, 1, 2);
        _cluster.Run(Long);
        List(0, 1);
        _cluster.Run(TimeSpan.FromSeconds(119));
        Assert.Empty(Dropped());
        _cluster.Run(TimeSpan.FromSeconds(12));
        Assert.Equal(["n2"], Dropped());
    }

    [Fact]
    public void Or_after_another_member_has_taken_its_address()
    {
        StartThreeAndCrashOne();
        List(0, 1, 2);
        _cluster.Adjust = static setup => setup with { Id = VirtualCluster.IdOf(9), Meta = setup.Meta with { Name = "new", IsEphemeral = true } };
        _cluster.Start(2, seeds: VirtualCluster.AddressOf(0));
        _cluster.Run(TimeSpan.FromMinutes(3));
        Assert.Equal(["n2"], Dropped());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_time_begins_anew_when_it_is_listed_again_or_the_name_fails(bool fails)
    {
        StartThreeAndCrashOne();
        for (var round = 0; round < 5; round++)
        {
            List(0, 1);
            _cluster.Run(TimeSpan.FromSeconds(100));
            if (fails) _cluster.SeedListOf = static _ => null;
            else List(0, 1, 2);
            _cluster.Run(TimeSpan.FromSeconds(7));
        }

        Assert.Empty(Dropped());
    }

    [Fact]
    public void A_node_that_is_not_listed_itself_removes_nobody()
    {
        StartThreeAndCrashOne();
        List(1);
        _cluster.Run(Long);
        Assert.Empty(_cluster.Nodes[0].Dropped);
        Assert.NotEmpty(_cluster.Nodes[1].Dropped);
    }

    [Fact]
    public void Nor_does_one_that_reaches_only_half_of_the_list()
    {
        StartThreeAndCrashOne();
        List(0, 1, 7, 8);
        _cluster.Run(Long);
        Assert.Empty(Dropped());
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Both_the_dead_one_and_its_judge_must_be_ephemeral(bool isDeadEphemeral, bool areOthersEphemeral)
    {
        StartThreeAndCrashOne(isDeadEphemeral, areOthersEphemeral);
        List(0, 1);
        _cluster.Run(Long);
        Assert.Empty(Dropped());
    }

    [Fact]
    public void A_member_that_is_alive_stays_whatever_the_name_says()
    {
        StartThreeAndCrashOne();
        List(0, 2, 5);
        _cluster.Adjust = static setup => setup with { Meta = setup.Meta with { IsEphemeral = true } };
        _cluster.Start(5, seeds: VirtualCluster.AddressOf(0));
        _cluster.Run(Long);
        Assert.Empty(Dropped());
    }

    private void StartThreeAndCrashOne(bool isDeadEphemeral = true, bool areOthersEphemeral = true)
    {
        _cluster.Adjust = setup => setup with { Meta = setup.Meta with { IsEphemeral = setup.Meta.Name == "n2" ? isDeadEphemeral : areOthersEphemeral } };
        _cluster.StartMany(3);
        _cluster.Run(TimeSpan.FromSeconds(5));
        _cluster.Crash(2);
    }

    private void List(params int[] numbers) =>
        _cluster.SeedListOf = _ => new SeedList(numbers.Select(VirtualCluster.AddressOf).ToHashSet(), IsOnlySelf: false);

    private IEnumerable<string> Dropped() => _cluster.Nodes.Values.SelectMany(static node => node.Dropped).Distinct();
}
