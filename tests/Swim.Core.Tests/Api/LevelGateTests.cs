using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>A command that stores a newer format is rejected until its language level is active.</summary>
public sealed class LevelGateTests
{
    private static readonly SubmitCommand Submission = KernelCluster.Submission(
        """{"tasks":[{"id":"a","tool":"builtin:trial","arguments":{"value":7}}]}""", level: ClusterVersion.Trial);

    private static readonly ScheduleCommand Schedule =
        new("default", "s", ScheduleAction.Create) { Timing = new("@never"), Definition = Submission.Definition };

    private readonly KernelCluster _cluster = new(3, levels: static _ => ClusterVersion.Trial);

    [Theory, InlineData(false), InlineData(true)]
    public void A_feature_does_not_raise_the_level_and_works_once_the_operator_has(bool isSchedule)
    {
        BucketCommand command = isSchedule ? Schedule : Submission;

        var refused = Assert.IsType<Refused>(_cluster.Ask(1, command));
        _cluster.RunFor(1_000);

        Assert.Equal((RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD"), (refused.Reason, refused.Code));
        Assert.Contains("Upgrade all nodes", refused.Message, StringComparison.Ordinal);
        Assert.Contains("'swim level raise'", refused.Message, StringComparison.Ordinal);
        Assert.All(_cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Minimum, replica.ClusterLevel));

        Assert.IsType<LevelAccepted>(_cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Trial)));
        _cluster.RunFor(1_000);

        Assert.IsNotType<Refused>(_cluster.Ask(1, command));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_owner_that_has_not_heard_of_the_level_asks_the_sender_to_try_again(bool isSchedule)
    {
        _cluster.RunFor(3_000);

        var refused = Assert.IsType<Refused>(_cluster.AskOwner(1, isSchedule ? Schedule : Submission));

        Assert.Equal((RefusalReason.Unavailable, "LEVEL_NOT_YET_HERE"), (refused.Reason, refused.Code));
    }

    [Fact]
    public void Raising_to_the_minimum_succeeds_in_an_empty_cluster_whatever_a_dead_member_announced()
    {
        var cluster = new KernelCluster(3, levels: static node => node == 3 ? ClusterVersion.Minimum - 1 : ClusterVersion.Minimum);
        cluster.Kill(3);

        Assert.IsType<LevelAccepted>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Minimum)));
    }

    [Fact]
    public void A_member_below_the_level_gets_no_response()
    {
        var cluster = new KernelCluster(3, levels: static node => node == 3 ? ClusterVersion.Minimum - 1 : ClusterVersion.Minimum);
        var (outdated, requests, responses) = (new NodeId(3), 0, 0);
        cluster.IsLost = (from, to, message) =>
        {
            requests += PeerBatch.PartsOf(message).Count(part => from == outdated && part is RepairOpen);
            responses += PeerBatch.PartsOf(message).Count(part => to == outdated && part is RepairGroups or RepairDigests or RepairCells);
            return false;
        };

        cluster.RunFor(30_000);

        Assert.Equal((true, 0), (requests > 0, responses));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void The_level_is_not_raised_above_that_of_a_member_even_if_it_is_down(bool isDown)
    {
        var cluster = new KernelCluster(4, levels: static node => node == 3 ? ClusterVersion.Minimum : ClusterVersion.Trial);
        if (isDown) cluster.Kill(3);

        var refused = Assert.IsType<Refused>(cluster.Ask(1, new RaiseLevelCommand(ClusterVersion.Trial)));

        Assert.Equal("MEMBER_TOO_OLD", refused.Code);
        Assert.Contains("n3", refused.Message, StringComparison.Ordinal);
        Assert.All(cluster.Replicas.Values, static replica => Assert.Equal(ClusterVersion.Minimum, replica.ClusterLevel));
    }
}
