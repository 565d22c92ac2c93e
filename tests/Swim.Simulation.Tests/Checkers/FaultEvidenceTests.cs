using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Everything;
using Swim.Simulation.Evidence;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>A fault is evidence only for the runs, nodes and time that it affected.</summary>
public sealed class FaultEvidenceTests
{
    private readonly Simulator _cluster = new(seed: 1, nodes: 3);
    private ulong _jobs;

    public FaultEvidenceTests()
    {
        // By default, an isolated node leaves stored jobs to the others, so no run would diverge.
        _cluster.World.Settings = static drawn => drawn with { DecideAloneAfter = TimeSpan.FromTicks(1) };
        _cluster.CollectEvidence();
        foreach (var node in _cluster.Nodes) node.Start();
        Run(5);
    }

    private FaultEvidence Evidence => _cluster.Evidence;

    [Fact]
    public void A_lost_disk_takes_only_the_work_that_no_other_disk_had()
    {
        var replicated = Submit();
        Isolate();
        var local = Submit();

        _cluster.Inflict(new WipeFault(0));

        Assert.True(Evidence.LostAllCopies(local));
        Assert.False(Evidence.LostAllCopies(local, copies: 2));
        Assert.False(Evidence.LostAllCopies(replicated));
        Assert.False(Evidence.LostWrites(replicated));
    }

    [Fact]
    public void A_power_failure_of_all_nodes_takes_nothing()
    {
        var job = Submit();

        foreach (var node in _cluster.Nodes) _cluster.Inflict(new CrashFault(node.Index, LosesPower: true));

        Assert.False(Evidence.LostWrites(job));
    }

    [Fact]
    public void An_old_copy_of_one_disk_loses_no_quorum_while_the_other_owners_are_up()
    {
        _cluster.Inflict(new BackupFault(0));
        var job = Submit(delaySeconds: 5);

        _cluster.Inflict(new RestoreFault(0));
        _cluster.Inflict(new RestartFault(0));
        Run(15);

        Assert.Contains(Evidence.Writes.Of(job), static write => write.WasRolledBack);
        Assert.False(Evidence.LostQuorum(job));
    }

    [Fact]
    public void A_partition_affects_only_the_runs_that_were_open_during_it()
    {
        var before = Submit();
        var during = Submit(delaySeconds: 15);
        Isolate();
        _cluster.Heal();
        Run(30);
        var after = Submit();

        WorkflowId[] jobs = [before, during, after];
        Assert.Equal([during], jobs.Where(job => Evidence.Diverged(job)));
        Assert.Equal([during], jobs.Where(job => Evidence.WasDisrupted(job)));
    }

    [Fact]
    public void A_graceful_shutdown_is_no_crash_and_disrupts_only_its_node()
    {
        _cluster.Inflict(new DeployFault(0, TimeSpan.FromSeconds(1)));
        _cluster.Inflict(new CrashFault(1, LosesPower: false));
        Run(5);

        Assert.Equal([1], Affected(Disruption.Crash));
        Assert.Equal([0, 1], Affected(Disruption.AnyFault));

        IEnumerable<int> Affected(Disruption kinds) =>
            Enumerable.Range(0, 3).Where(node => Evidence.Disruptions.Affected(node, TimeSpan.Zero, _cluster.Elapsed, kinds));
    }

    [Fact]
    public void Separate_outages_do_not_add_up()
    {
        Isolate();
        _cluster.Heal();
        Run(30);
        var secondStart = _cluster.Elapsed;
        Isolate();
        Run(10);

        Assert.InRange(LongestOutageSeconds(TimeSpan.Zero, _cluster.Elapsed), 39, 41);
        Assert.InRange(LongestOutageSeconds(TimeSpan.Zero, secondStart), 29, 31);
        Assert.Equal(5, LongestOutageSeconds(secondStart + TimeSpan.FromSeconds(10), secondStart + TimeSpan.FromSeconds(15)));
        Assert.Equal(0, LongestOutageSeconds(secondStart - TimeSpan.FromSeconds(10), secondStart - TimeSpan.FromSeconds(5)));

        double LongestOutageSeconds(TimeSpan from, TimeSpan to) => Evidence.Disruptions.LongestOutage(0, from, to).TotalSeconds;
    }

    [Fact]
    public void A_delete_request_counts_only_for_a_finished_run()
    {
        var (finished, open) = (Submit(), Submit(delaySeconds: 60));

        _cluster.Nodes[0].Ask(new DeleteCommand(Caller.Namespace, finished), static _ => { });
        _cluster.Nodes[0].Ask(new DeleteCommand(Caller.Namespace, open), static _ => { });
        Run(1);

        Assert.True(Evidence.Deletions.WasDeleted(finished));
        Assert.False(Evidence.Deletions.WasDeleted(open));
        Assert.Null(Evidence.Deletions.Violation);
    }

    [Theory]
    [InlineData(1, "without a request")]
    [InlineData(60, "before it had finished")]
    public void A_tombstone_without_a_reason_is_a_violation_and_no_deletion(int delaySeconds, string reason)
    {
        var job = Submit(delaySeconds);
        var replica = _cluster.Nodes[0].Replica!;
        var tombstone = new TombstoneValue(replica.Find(job)!.Created, WorkflowState.Succeeded);

        replica.Internals().Writes.Write(new CellKey(job, CellKind.Tombstone, default), CellPayloads.Encode(tombstone));

        Assert.Contains(reason, Evidence.Deletions.Violation, StringComparison.Ordinal);
        Assert.False(Evidence.Deletions.WasDeleted(job));
    }

    [Fact]
    public void A_defect_of_a_link_disrupts_only_its_ends()
    {
        _cluster.Inflict(new LinkFault([0], [1], new LinkDefect { Block = ConnectionBlock.Dropped }));
        _cluster.Inflict(new LinkFault([1], [2], new LinkDefect { Delay = TimeSpan.FromMilliseconds(100) }));
        Run(40);

        Assert.Equal([0, 1], AffectedBy(Disruption.Partition));
        Assert.Equal([1, 2], AffectedBy(Disruption.Latency));

        IEnumerable<int> AffectedBy(Disruption kind) =>
            Enumerable.Range(0, 3).Where(node => Evidence.Disruptions.Affected(node, TimeSpan.Zero, _cluster.Elapsed, kind));
    }

    private WorkflowId Submit(int delaySeconds = 1)
    {
        var definition = Documents.Delayed("job", TimeSpan.FromSeconds(delaySeconds)).Definition;
        var id = WorkflowId.FromRandom(++_jobs, definition, []);
        Reply? reply = null;
        _cluster.Nodes[0].Ask(new SubmitCommand(id, Caller.Namespace, "", definition, default, AckLevel.K), answer => reply = answer);
        Run(3);
        Assert.IsType<Submitted>(reply);
        return id;
    }

    private void Isolate()
    {
        _cluster.Inflict(new CutFault([0], [1, 2]));
        _cluster.Inflict(new CutFault([1, 2], [0]));
        Run(30);
    }

    private void Run(int seconds) => _cluster.RunFor(TimeSpan.FromSeconds(seconds));
}
