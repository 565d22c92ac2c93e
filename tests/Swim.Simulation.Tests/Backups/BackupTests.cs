using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Backups;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Time;
using Xunit;
using static Swim.Simulation.Tests.Backups.BackupTrials;

namespace Swim.Simulation.Tests.Backups;

/// <summary>What a backup has, whatever happens to the owners meanwhile.</summary>
public sealed class BackupTests
{
    private static readonly PeerMessage Nothing = new RepairSymbols(0, 0, 1, 0, []);

    [Fact]
    public void A_bucket_that_many_pods_have_written_takes_new_work_after_a_restore()
    {
        const int Pods = 100;
        var cluster = new SealingCluster();
        var keys = KeysIn(7, 2).ToList();
        var open = cluster.Submit(keys[0], Waits);
        foreach (var pod in Enumerable.Range(1, Pods))
        {
            var cell = cluster.LateCell(open, pod);
            cluster.Push(new Cell(cell.Key, cell.Timestamp, cell.Node, new Dot(WriterId.Of((ulong)pod, 5), 1), cell.Payload));
        }

        cluster.Run(1);
        var restored = cluster.Restore(cluster.BackUp(), nodes: 2);
        var fresh = SealingCluster.Submission(keys[1]);

        Assert.InRange(restored.Simulator.Nodes[0].Replica!.WritersMost, Pods, Pods + 1);
        Assert.IsType<Submitted>(restored.Ask(fresh));
        restored.Resume();
        restored.Run(3);
        Assert.Equal(WorkflowState.Succeeded, restored.Show(fresh.Id).State);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    [InlineData(64 << 20)]
    [Trait("Speed", "Long")]
    public void History_open_work_and_limits_come_back_as_they_were(long batchBytes)
    {
        var cluster = new SealingCluster(4);
        var ended = cluster.Seal(KeysIn(7, 12).Concat(["a", "b"])).Concat(cluster.Seal(["c"], SealingCluster.Fails)).ToList();
        var large = cluster.Submit("large", Echoes(700_000));
        var open = cluster.Submit("open", Waits);
        Assert.IsType<NamespacesShown>(cluster.Ask(new NamespacesCommand(new NamespaceLimits("shop", Workflows: 5))));
        Assert.IsType<TokenRevoked>(cluster.Ask(new RevokeTokenCommand(77)));
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", ended[0])));
        cluster.Run(3);

        var restored = cluster.Restore(cluster.BackUp(), nodes: 3, batchBytes);

        Assert.Equal(new Restored(Workflows: 16, Open: 1, Schedules: 0), restored.Restored);
        foreach (var id in ended.Append(large).Append(open))
        {
            var bucket = SealingCluster.BucketOf(id);
            var digest = cluster[cluster.OwnersOf(bucket)[0]].DigestOf(bucket);
            Assert.All(restored.Simulator.Nodes, node => Assert.Equal(digest, node.Replica!.DigestOf(bucket)));
        }

        Assert.Equal("COLLECTED", Assert.IsType<Refused>(restored.Ask(SealingCluster.Get(ended[0]))).Code);
        Assert.True(Assert.IsType<Submitted>(restored.Ask(SealingCluster.Submission("a"), node: 2)).Existing);
        Assert.Equal(5, Assert.IsType<NamespacesShown>(restored.Ask(new NamespacesCommand(null), node: 1)).All.Single().Workflows);
        Assert.Equal([77UL], restored.Simulator.Nodes[2].Replica!.RevokedTokens);
        Assert.Equal(1, restored.Simulator.Nodes[2].Replica!.OriginCellCount);
    }

    [Fact]
    public void A_restore_keeps_no_history_in_memory_also_where_a_planner_would_review_it()
    {
        var cluster = new SealingCluster();
        foreach (var key in KeysIn(7, 20)) Assert.Null(cluster.Ask(Go(cluster.Submit(key, Waits))) as Refused);
        Assert.True(cluster.RunUntil(() => cluster[0].WorkflowCount == 0));

        var restored = new RestoredCluster(cluster.Simulator, cluster.BackUp(), nodes: 2, batchBytes: 1);
        restored.Simulator.Nodes[0].Start();
        Assert.Equal((0, 20), (restored.Simulator.Nodes[0].Replica!.WorkflowCount, restored.Simulator.Nodes[0].Replica!.History.Workflows));

        // A node that joins seals it too, although the cluster is paused.
        restored.Simulator.Nodes[1].Start();
        restored.Run(15);
        Assert.Equal(20, restored.Simulator.Nodes[1].Replica!.History.Workflows);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void What_the_owner_that_sends_has_missed_is_fetched_first()
    {
        var cluster = new SealingCluster(3, adjust: static world => world.Archiving = null);
        var submission = SealingCluster.Submission(KeysIn(0, 1).Single());
        var (lagging, writer) = (cluster.OwnersOf(0)[0], cluster.OwnersOf(0)[1]);
        cluster.Simulator.Network.Cuts.Cut([.. Enumerable.Range(0, 3).Where(node => node != lagging)], [lagging]);
        cluster.Nodes[writer].Process!.State.OnFrame(cluster.Nodes[3 - lagging - writer].Id, PeerCodec.Encode(new Forward(1, submission)));
        cluster.Run(0.05);
        cluster.Simulator.Network.Cuts.Clear();
        // No repair brings it until the backup has asked, and has been told.
        var hasAsked = false;
        cluster.Simulator.World.RewriteMessage = (_, message) =>
        {
            hasAsked |= message is WritesTell { Seen.IsEmpty: false };
            return !hasAsked && PeerBatch.PartsOf(message).Any(static part => part is RepairCells or PushCells) ? Nothing : message;
        };
        // Too long ago for the second pass.
        cluster.Run(15);
        Assert.Null(cluster[lagging].Find(submission.Id));

        var restored = cluster.Restore(cluster.BackUp(lagging));

        Assert.Equal(submission.Id, restored.Show(submission.Id).Id);
    }

    [Fact]
    public void One_owner_may_be_down_and_two_may_not()
    {
        var cluster = new SealingCluster(3);
        var id = cluster.SealOne();
        cluster.Nodes[1].Crash(losesPower: true);
        Assert.Equal(WorkflowState.Succeeded, cluster.Restore(cluster.BackUp()).Show(id).State);

        cluster.Nodes[2].Crash(losesPower: true);
        var failure = cluster.TryBackUp().Failure;

        Assert.Equal("OWNERS_MISSING", failure?.Code);
        Assert.Matches("n1, n2|n2, n1", failure!.Message);
    }

    [Fact]
    public void Two_members_may_not_be_down_even_if_they_own_nothing_together()
    {
        var cluster = new SealingCluster(4, adjust: static world => world.Replicas = 2);
        var others = Enumerable.Range(0, 4).Except(cluster.OwnersOf(7)).ToList();
        foreach (var node in others) cluster.Nodes[node].Crash(losesPower: true);
        cluster.Run(20);

        var reply = cluster.Ask(new BackupCommand(7, 0), cluster.OwnersOf(7)[0]);

        Assert.Equal("OWNERS_MISSING", Assert.IsType<Refused>(reply).Code);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_member_may_not_be_down_before_another_has_copied_from_it(int nodes)
    {
        var isMute = true;
        var cluster = new SealingCluster(nodes, adjust: world => world.RewriteMessage = (from, message) => isMute && from == 0 ? Nothing : message);
        cluster.Nodes[0].Crash(losesPower: true);
        cluster.Run(40);
        Assert.Equal("OWNERS_MISSING", cluster.TryBackUp(1).Failure?.Code);

        isMute = false;
        cluster.Nodes[0].Start();
        cluster.Run(20);
        var id = cluster.SealOne();
        cluster.Nodes[0].Crash(losesPower: true);
        Assert.Equal(WorkflowState.Succeeded, cluster.Restore(cluster.BackUp(1)).Show(id).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void One_owner_may_restart_while_another_is_down()
    {
        var cluster = new SealingCluster(3);
        var id = cluster.SealOne();
        cluster.Nodes[2].Crash(losesPower: true);
        cluster.Restart(0);
        cluster.Run(20);
        Assert.Equal(WorkflowState.Succeeded, cluster.Restore(cluster.BackUp()).Show(id).State);
    }

    [Fact]
    public void The_only_owner_may_not_be_down()
    {
        var cluster = new SealingCluster(2, adjust: static world => world.Replicas = 1);
        cluster.Nodes[1].Crash(losesPower: true);
        cluster.Run(20);
        Assert.Equal("OWNERS_MISSING", cluster.TryBackUp().Failure?.Code);
    }

    [Fact]
    public void An_owner_that_dies_in_the_middle_of_a_bucket_is_replaced()
    {
        var cluster = new SealingCluster(3, adjust: static world => world.Archiving = SealingCluster.AtOnce with { StepBytes = 1 });
        var ids = cluster.Seal(KeysIn(7, 10));
        var owners = cluster.OwnersOf(7);
        var pages = 0;
        cluster.Simulator.World.RewriteMessage = (from, message) =>
        {
            if (from == owners[0] && message is ForwardAnswer { Reply: BackupPage { Frame.Bucket: 7 } } && ++pages == 4)
                cluster.Simulator.Post(EventKind.Client, -1, TimeSpan.Zero, () => cluster.Nodes[from].Crash(losesPower: true));
            return message;
        };

        var restored = cluster.Restore(cluster.BackUp(owners[2]), batchBytes: 1);

        Assert.Equal((4, 10), (pages, restored.Restored.Workflows));
        Assert.Equal(cluster[owners[1]].DigestOf(7), restored.Simulator.Nodes[0].Replica!.DigestOf(7));
        Assert.All(ids, id => Assert.Equal(WorkflowState.Succeeded, restored.Show(id).State));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_damaged_history_file_needs_another_owner(int nodes)
    {
        var cluster = new SealingCluster(nodes);
        var id = cluster.SealOne();
        cluster.DamagePacks(cluster.OwnersOf(SealingCluster.BucketOf(id))[0]);

        var backup = cluster.TryBackUp();

        if (nodes == 1) Assert.Equal("HISTORY_UNREADABLE", backup.Failure?.Code);
        else Assert.Equal(WorkflowState.Succeeded, cluster.Restore(backup.Whole()).Show(id).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Submissions_and_events_that_come_behind_the_first_pass_are_added_without_their_results()
    {
        var cluster = new SealingCluster(3);
        var keys = KeysIn(0, 3).ToList();
        var waiting = cluster.Submit(keys[0], Waits);
        cluster.Simulator.LookEvery = TimeSpan.FromMilliseconds(5);
        // The last bucket is held up, so that what follows has ended and is sealed before the second pass.
        var isHeld = true;
        cluster.Simulator.World.RewriteMessage = (_, message) => isHeld && message is WritesAsk { Bucket: Buckets.System } ? Nothing : message;
        var backup = new SimBackup(cluster.Simulator, cluster.Nodes[0]);
        cluster.Run(0.5);
        var late = cluster.Submit(keys[1], Echoes(70_000));
        Assert.Null(cluster.Ask(Go(waiting)) as Refused);
        Assert.True(cluster.RunUntil(() => cluster.Nodes.All(static node => node.Replica!.WorkflowCount == 0)));
        isHeld = false;

        var restored = cluster.Restore(cluster.Finish(backup).Whole());

        Assert.Equal(2, restored.Restored.Open);
        restored.Resume();
        restored.Run(2);
        Assert.Equal((WorkflowState.Succeeded, WorkflowState.Succeeded), (restored.Show(late).State, restored.Show(waiting).State));
        Assert.Equal(2, restored.Started.Count);
    }

    private static string Echoes(int characters) =>
        SealingCluster.Succeeds.Replace("1", $"\"{new string('x', characters)}\"", StringComparison.Ordinal);
}
