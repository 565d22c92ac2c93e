using Swim.Core.Kernel;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>Containers without a volume come back as new members: those before them make room, and nobody else does.</summary>
[Trait("Speed", "Slow")]
public sealed class ReplacedMembersTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public void A_dead_member_at_whose_address_another_runs_is_removed_after_an_hour_and_any_other_keeps_its_place()
    {
        var cluster = new KernelCluster(5, absent: 1);
        cluster.Kill(3);
        cluster.Kill(4);
        cluster.RunFor(1_000);
        cluster.Replace(3, 5);
        cluster.RunFor(55 * 60_000);
        Assert.All(cluster.Removed.Values, Assert.Empty);
        cluster.RunFor(6 * 60_000);
        foreach (var node in new ulong[] { 1, 2, 5 }) Assert.Equal([3UL], cluster.Removed[new(node)].Select(static removal => removal.Node.Value));
    }

    [Fact]
    public void Where_hardly_any_room_is_left_it_is_removed_at_once_and_of_others_the_operator_is_told()
    {
        var cluster = new KernelCluster(5, absent: 1, membersMax: 5);
        cluster.Kill(3);
        cluster.Kill(4);
        cluster.RunFor(1_000);
        cluster.Replace(3, 5);
        cluster.RunFor(30_000);
        foreach (var node in new ulong[] { 1, 2, 5 }) Assert.Equal([3UL], cluster.Removed[new(node)].Select(static removal => removal.Node.Value));
        Assert.Contains(cluster.Notices.OfType<MembersCrowded>(), static notice => notice is { Members: 5, Most: 5 });
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Where_hardly_any_room_is_left_a_newcomer_takes_the_place_of_the_one_that_is_dead_for_longest()
    {
        var cluster = new KernelCluster(8, absent: 3, membersMax: 6);
        cluster.Kill(4);
        cluster.RunFor(1_000);
        cluster.Kill(3);
        cluster.RunFor(61 * 60_000);
        cluster.Kill(5);
        cluster.RunFor(30_000);
        Assert.All(cluster.Removed.Values, Assert.Empty);
        cluster.Join(8);
        cluster.RunFor(30_000);
        foreach (var node in new ulong[] { 1, 2, 8 }) Assert.Equal([4UL], cluster.Removed[new(node)].Select(static removal => removal.Node.Value));
    }
}
