using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Backups;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

/// <summary>Restoring an entity that continued as new runs while it was being backed up.</summary>
public sealed class RestoredEntityTests
{
    private const string Namespace = "default";
    private const int Signals = 16;

    private static readonly string Key = BackupTrials.KeysIn(0, 1).Single();

    private readonly Simulator _cluster = new(1, 3);
    private bool _isBackupHeld = true;

    // A run also continues when its wait times out, which may happen right after the backup has read it.
    private WorkflowId? _runAtBackupStart;

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 8)]
    [Trait("Speed", "Long")]
    public void It_has_one_open_run_that_receives_the_signals_from_during_the_backup(bool startsBeforeBackup, int signalsBeforeBackup)
    {
        StartCluster();
        if (startsBeforeBackup) StartEntity();
        for (var number = 0; number < signalsBeforeBackup; number++) Signal($"early {number}");
        var backup = StartHeldBackup();
        if (!startsBeforeBackup) StartEntity();
        var runAtBackup = _runAtBackupStart ?? FindRun();
        var sent = Enumerable.Range(0, Signals).Select(static number => $"late {number}").ToList();
        sent.ForEach(Signal);
        Assert.NotEqual(runAtBackup, FindRun());
        _isBackupHeld = false;
        Assert.True(_cluster.RunUntil(() => backup.IsOver, TimeSpan.FromMinutes(1)));

        var restored = new RestoredCluster(_cluster, backup.Whole(), nodes: 1, batchBytes: 64 << 20);
        restored.Simulator.Nodes[0].Start();
        var ledger = new MethodLedger(restored.Simulator, workers: 1);
        restored.Run(8);

        Assert.Equal(runAtBackup, Assert.Single(OpenRunsOf(restored)).Id);
        Assert.Equal(1, restored.Restored.Open);
        Assert.Equal(restored.Restored, RestoreWithoutSeeking(backup.File));
        restored.Resume();
        restored.Run(30);
        Assert.Single(OpenRunsOf(restored));
        var received = ledger.Decisions.Select(static made => made.ReceivedEventId).OfType<string>();
        Assert.Equal(sent, received.Where(static id => id.StartsWith("late", StringComparison.Ordinal)));
    }

    [Fact]
    public void If_those_signals_exceed_its_share_of_memory_it_is_blocked_until_the_node_has_more()
    {
        var payload = Encoding.UTF8.GetBytes($"\"{new string('x', SignalCommand.PayloadBytesMax - 2)}\"");
        StartCluster();
        StartEntity();
        var backup = StartHeldBackup();
        var sent = Enumerable.Range(0, 40).Select(static number => $"late {number}").ToList();
        sent.ForEach(eventId => Signal(eventId, payload));
        _isBackupHeld = false;
        Assert.True(_cluster.RunUntil(() => backup.IsOver, TimeSpan.FromMinutes(1)));

        var restored = new RestoredCluster(_cluster, backup.Whole(), nodes: 1, batchBytes: 64 << 20);
        var node = restored.Simulator.Nodes[0];
        restored.Simulator.World.Settings = static drawn => drawn with { MemoryBytes = 5 << 20 };
        node.Start();
        var ledger = new MethodLedger(restored.Simulator, workers: 1);
        restored.Run(8);
        restored.Resume();
        restored.Run(10);
        Assert.Equal(MemoryShares.NotEnough, Assert.Single(OpenRunsOf(restored)).Method!.BlockReason?.Code);

        node.Crash(losesPower: false);
        restored.Simulator.World.Settings = static drawn => drawn with { MemoryBytes = 256 << 20 };
        node.Start();
        restored.Run(120);
        Assert.Null(Assert.Single(OpenRunsOf(restored)).Method!.BlockReason);
        Assert.Equal(sent, ledger.Decisions.Select(static made => made.ReceivedEventId).OfType<string>().Distinct());
    }

    private static List<WorkflowCells> OpenRunsOf(RestoredCluster restored) =>
        [.. restored.Simulator.Nodes[0].Replica!.Held.SelectMany(static bucket => bucket.Workflows)
            .Where(static cells => cells is { IsOpen: true, Definition.Name: EntityDocuments.WorkflowName })];

    private Restored RestoreWithoutSeeking(byte[] file)
    {
        var node = new Simulator(2, 1).Nodes[0];
        using var stream = new ForwardOnlyStream(file);
        return new Restore(node.Disk, node.Id, 1L << 30).Run(stream, new Now(0, _cluster.TrueMs), new Prng(1));
    }

    private void StartCluster()
    {
        foreach (var node in _cluster.Nodes)
        {
            node.UseSeeds(Enumerable.Range(0, node.Index));
            node.Start();
        }

        _ = new MethodLedger(_cluster, workers: 1);
        _cluster.RunFor(TimeSpan.FromSeconds(10));
    }

    private void StartEntity()
    {
        var input = EntityDocuments.InputOf("chain", failsPerMille: 0);
        var id = WorkflowId.FromKey(Namespace, Key, EntityDocuments.OfRun, input);
        Assert.IsType<Submitted>(Ask(new SubmitCommand(id, Namespace, Key, EntityDocuments.OfRun, input, AckLevel.K)));
    }

    // The first pass reads the entity's bucket, and then waits for the last bucket.
    private SimBackup StartHeldBackup()
    {
        _cluster.World.RewriteMessage = (_, message) =>
            _isBackupHeld && message is WritesAsk { Bucket: Buckets.System } ? new RepairSymbols(0, 0, 1, 0, []) : message;
        _cluster.RunFor(TimeSpan.FromSeconds(0.2));
        _runAtBackupStart = (Ask(new FindCommand(Namespace, Key)) as Found)?.Id;
        var backup = new SimBackup(_cluster, _cluster.Nodes[0]);
        _cluster.RunFor(TimeSpan.FromSeconds(0.5));
        return backup;
    }

    private WorkflowId FindRun() => Assert.IsType<Found>(Ask(new FindCommand(Namespace, Key))).Id;

    private void Signal(string eventId) => Signal(eventId, "1"u8.ToArray());

    private void Signal(string eventId, byte[] payload)
    {
        var signal = new SignalCommand(Namespace, FindRun(), EntityDocuments.Add, eventId, payload);
        var reply = Ask(signal);
        if (reply is Refused { Successor: { } successor }) reply = Ask(signal with { Id = successor });
        Assert.IsType<Submitted>(reply);
        _cluster.RunFor(TimeSpan.FromMilliseconds(100));
    }

    private Reply? Ask(Command command)
    {
        Reply? reply = null;
        _cluster.Nodes[0].Ask(command, answer => reply = answer);
        for (var step = 0; reply is null && step < 1_000; step++) _cluster.RunFor(TimeSpan.FromMilliseconds(5));
        return reply;
    }

    private sealed class ForwardOnlyStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override bool CanSeek => false;
    }
}
