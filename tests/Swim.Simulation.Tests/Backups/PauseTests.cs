using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Backups;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Backups.BackupTrials;

namespace Swim.Simulation.Tests.Backups;

/// <summary>What a restored cluster does before and after its resume.</summary>
public sealed class PauseTests
{
    private const string Slow = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":30000,"value":1}}]}""";

    [Fact]
    public void A_paused_pool_stays_paused_after_a_restore()
    {
        var cluster = new SealingCluster();
        var pause = new PoolPause("default", "mail", IsPaused: true, Reason: "outage");
        Assert.IsType<PoolPausesShown>(cluster.Ask(new PoolPausesCommand("default", pause)));

        var restored = cluster.Restore(cluster.BackUp(), nodes: 2, batchBytes: 1);
        restored.Resume();
        restored.Run(5);

        Assert.All(restored.Simulator.Nodes, node => Assert.Equal([pause], node.Replica!.PoolPauses));
    }

    [Fact]
    public void Nothing_starts_fires_times_out_or_expires_until_the_resume()
    {
        var cluster = new SealingCluster(adjust: static world => world.Retention = SealingCluster.Keeping(25));
        var ended = cluster.SealOne();
        var waiting = cluster.Submit("wait", """{"tasks":[{"id":"w","wait_for":{"event":"go","timeout":"20s"}}]}""");
        var limited = cluster.Submit("limited", """{"timeout":"20s","tasks":[{"id":"w","wait_for":{"event":"go"}}]}""");
        var schedule = new ScheduleCommand("default", "often", ScheduleAction.Create) { Timing = new("@every 1s") };
        Assert.IsType<ScheduleShown>(cluster.Ask(schedule with { Definition = SealingCluster.Submission("").Definition }));

        var restored = cluster.Restore(cluster.BackUp(), nodes: 2, batchBytes: 1);
        var replica = restored.Simulator.Nodes[0].Replica!;
        var held = replica.WorkflowCount + replica.History.Workflows;
        var fresh = SealingCluster.Submission("fresh");
        Assert.IsType<Submitted>(restored.Ask(fresh, node: 1));
        restored.Run(60);

        Assert.Equal((1, 0, held + 1), (restored.Restored.Schedules, restored.Started.Count, replica.WorkflowCount + replica.History.Workflows));
        Assert.Equal(WorkflowState.Succeeded, restored.Show(ended).State);
        Assert.All([waiting, limited, fresh.Id], id => Assert.False(restored.Show(id).State.IsTerminal()));
        var why = Assert.IsType<Explained>(restored.Ask(new ExplainCommand("default", fresh.Id, ""))).Tasks.Single();
        Assert.Contains("'swim cluster resume'", why.Text, StringComparison.Ordinal);

        restored.Resume();
        restored.Run(10);

        Assert.Equal("TIMEOUT", restored.Show(waiting).Tasks[0].Failure?.Code);
        Assert.True(restored.Show(limited).State.IsTerminal());
        Assert.Equal(WorkflowState.Succeeded, restored.Show(fresh.Id).State);
        Assert.IsType<Refused>(restored.Ask(SealingCluster.Get(ended)));
        Assert.InRange(restored.Started.Count, 8, 14);
        Assert.False(Assert.IsType<ClusterResumed>(restored.Ask(new ResumeClusterCommand(), node: 1)).WasPaused);
    }

    [Fact]
    public void Cancels_and_signals_work_but_start_no_undo_and_no_task()
    {
        const string Order = """
            {"tasks":[{"id":"pay","tool":"builtin:echo","arguments":{"value":1},"compensate":{"tool":"builtin:echo","arguments":{"value":2}}},
                      {"id":"w","depends_on":["pay"],"wait_for":{"event":"go"}}]}
            """;
        var cluster = new SealingCluster();
        var (kept, undone, signalled) = (cluster.Submit("kept", Order), cluster.Submit("undone", Order), cluster.Submit("signalled", Waits));
        cluster.Run(1);
        var restored = cluster.Restore(cluster.BackUp());

        Assert.Null(restored.Ask(new KeepEffectsCommand("default", kept)) as Refused);
        Assert.Null(restored.Ask(new CancelCommand("default", undone)) as Refused);
        Assert.Null(restored.Ask(Go(signalled)) as Refused);
        restored.Run(10);

        Assert.Equal(WorkflowState.Cancelled, restored.Show(kept).State);
        Assert.Empty(restored.Started);
        restored.Resume();
        restored.Run(3);
        Assert.Equal(WorkflowState.Succeeded, restored.Show(signalled).State);
        Assert.True(restored.Show(undone).State.IsTerminal());
        var arguments = restored.Started.Select(static task => Encoding.UTF8.GetString(task.Arguments.Span));
        Assert.Equal(["{\"value\":1}", "{\"value\":2}"], arguments.Order());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Attempts_of_the_old_members_count_as_lost_and_the_first_node_votes()
    {
        var cluster = new SealingCluster(3);
        var plain = cluster.Submit("plain", Slow);
        var majority = cluster.Submit("majority", Slow.Replace("{\"tasks", "{\"consistency\":\"majority\",\"tasks", StringComparison.Ordinal));
        var once = cluster.Submit("once", Slow.Replace("\"tool", "\"at_most_once\":true,\"tool", StringComparison.Ordinal));
        cluster.Run(2);
        var restored = cluster.Restore(cluster.BackUp(), nodes: 4);

        restored.Resume();
        restored.Run(1);
        Assert.Equal("LOST", restored.Show(once).Tasks[0].Failure?.Code);
        restored.Run(55);

        Assert.Equal((WorkflowState.Succeeded, WorkflowState.Succeeded), (restored.Show(plain).State, restored.Show(majority).State));
        Assert.Equal([2, 2], restored.Started.Select(static task => task.Attempt.Attempt));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_restore_does_not_make_a_task_poisoned()
    {
        var cluster = new SealingCluster(3);
        var id = cluster.Submit("unlucky", Slow);
        cluster.Run(2);
        var (old, backup) = (cluster.Simulator, new SimBackup(cluster.Simulator, cluster.Nodes[0]));
        RestoredCluster restored = null!;
        // Each restore is the loss of another executor.
        for (var restores = 0; restores < 3; restores++)
        {
            old.RunUntil(() => backup.IsOver, TimeSpan.FromMinutes(1));
            restored = new RestoredCluster(old, backup.Whole(), nodes: 1, batchBytes: 1);
            (old = restored.Simulator).Nodes[0].Start();
            restored.Run(2);
            restored.Resume();
            restored.Run(2);
            backup = new SimBackup(old, old.Nodes[0]);
        }

        restored.Run(35);
        Assert.Equal((WorkflowState.Succeeded, 4), (restored.Show(id).State, restored.Started.Single().Attempt.Attempt));
    }

    [Fact]
    public void A_node_that_has_restored_workflows_knows_of_the_pause_even_without_the_system_bucket()
    {
        var cluster = new SealingCluster();
        foreach (var key in Enumerable.Range(0, 12)) cluster.Submit($"{key}", Slow);
        var restored = new RestoredCluster(cluster.Simulator, cluster.BackUp(), nodes: 2, batchBytes: 64 << 20);
        restored.Simulator.World.RewriteMessage = static (_, message) => message is PeerBatch batch
            ? new PeerBatch([.. batch.Messages.Select(WithoutSystem)])
            : WithoutSystem(message);

        foreach (var node in restored.Simulator.Nodes) node.Start();
        restored.Run(20);

        var joiner = restored.Simulator.Nodes[1].Replica!;
        Assert.Equal((12, 0, true), (joiner.WorkflowCount, joiner.OriginCellCount, joiner.IsClusterPaused));
        Assert.Empty(restored.Started);

        static PeerMessage WithoutSystem(PeerMessage message) => message is RepairCells { Frame.Bucket: Buckets.System } or GossipCells
            ? new RepairCells(0, DeltaFrame.Repair(0, [], null), 0, false)
            : message;
    }

    [Fact]
    public void The_pause_outlasts_a_restart_and_a_backup_of_a_resumed_cluster_is_paused_again()
    {
        var cluster = new SealingCluster();
        var id = cluster.Submit("open", Waits);
        var first = cluster.Restore(cluster.BackUp());
        var node = first.Simulator.Nodes[0];
        node.Crash(losesPower: true);
        node.Start();
        first.Run(3);
        Assert.True(node.Replica!.IsClusterPaused);
        first.Resume();

        var backup = new SimBackup(first.Simulator, node);
        first.Simulator.RunUntil(() => backup.IsOver, TimeSpan.FromMinutes(1));
        var second = new RestoredCluster(first.Simulator, backup.Whole(), nodes: 1, batchBytes: 1);
        second.Simulator.Nodes[0].Start();
        second.Run(3);

        Assert.True(second.Simulator.Nodes[0].Replica!.IsClusterPaused);
        Assert.Equal(id, second.Show(id).Id);
    }

    [Fact]
    public void A_resume_leaves_a_cluster_running_that_was_never_paused()
    {
        var cluster = new SealingCluster(2);
        Assert.False(Assert.IsType<ClusterResumed>(cluster.Ask(new ResumeClusterCommand())).WasPaused);
        Assert.DoesNotContain(cluster.Nodes, static node => node.Replica!.IsClusterPaused);
    }
}
