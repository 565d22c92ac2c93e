using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Backups;
using Swim.Simulation.Nodes;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workers;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

/// <summary>Restoring workflow methods that sent messages after the backup had read them.</summary>
public sealed class RestoredMessageTests
{
    private const string Account = "a:account", Sender = "a:sender", LateSender = "a:late-sender", Caller = "a:caller";

    private readonly SealingCluster _cluster = new(3);
    private readonly Methods _methods = new();
    private bool _isBackupHeld = true;

    public RestoredMessageTests()
    {
        _ = new SimWorker(_cluster.Simulator, 0, _methods);
        _cluster.Run(3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void A_sender_that_repeats_a_signal_and_a_job_causes_each_only_once(bool startsBeforeBackup)
    {
        _cluster.Submit("account", DocumentOf(Account));
        _cluster.Submit("finished sender", DocumentOf(Sender));
        _cluster.Run(4);
        var sender = startsBeforeBackup ? _cluster.Submit("sender", DocumentOf(Sender)) : default;
        var backup = StartHeldBackup();
        if (!startsBeforeBackup) sender = _cluster.Submit("sender", DocumentOf(Sender));
        _cluster.Run(3);
        Assert.Equal(2, _methods.Received);

        var (restored, methods) = RestoreAndResume(backup);

        Assert.Equal(WorkflowState.Succeeded, restored.Show(sender).State);
        Assert.Equal((1, 1), (methods.Received, restored.Started.Count));
        var listed = Assert.Single(restored.Restored.DoubtfulMessages);
        Assert.Equal(("add", sender, MessageRisk.RepeatedIfChanged), (listed.Name, listed.Sender, listed.Risk));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_signal_from_a_run_that_the_backup_lacks_is_reported()
    {
        _cluster.Submit("account", DocumentOf(Account));
        var backup = StartHeldBackup();
        _cluster.Submit("sender", DocumentOf(LateSender));
        _cluster.Run(3);

        var (restored, _) = RestoreAndResume(backup);

        Assert.Equal(MessageRisk.Repeated, Assert.Single(restored.Restored.DoubtfulMessages).Risk);
    }

    [Fact]
    public void A_signal_to_a_called_method_that_the_backup_lacks_is_reported()
    {
        var backup = StartHeldBackup();
        _cluster.Submit("caller", DocumentOf(Caller));
        _cluster.Submit("sender", DocumentOf(Sender));
        _methods.AddressesById = true;
        _cluster.Run(3);

        var (restored, _) = RestoreAndResume(backup);

        var listed = Assert.Single(restored.Restored.DoubtfulMessages);
        Assert.Equal((_methods.LastAccount, MessageRisk.Lost), (listed.Recipient, listed.Risk));
    }

    private static string DocumentOf(string tool) => $$"""{"tasks":[{"id":"m","tool":"{{tool}}","replay":true}],"output":"$OUTPUT[m]"}""";

    // The first pass reads all workflows, and then waits for the last bucket.
    private SimBackup StartHeldBackup()
    {
        _cluster.Simulator.World.RewriteMessage = (_, message) =>
            _isBackupHeld && message is WritesAsk { Bucket: Buckets.System } ? new RepairSymbols(0, 0, 1, 0, []) : message;
        var backup = new SimBackup(_cluster.Simulator, _cluster.Nodes[0]);
        _cluster.Run(2);
        return backup;
    }

    private (RestoredCluster Cluster, Methods Methods) RestoreAndResume(SimBackup backup)
    {
        _isBackupHeld = false;
        var (restored, methods) = (_cluster.Restore(_cluster.Finish(backup).Whole()), new Methods());
        _ = new SimWorker(restored.Simulator, 0, methods);
        restored.Resume();
        restored.Run(15);
        return (restored, methods);
    }

    /// <summary>An account continues as a new run after each signal. A sender waits, and then signals it and enqueues a job.</summary>
    private sealed class Methods : IWorkerHandlers
    {
        private static readonly byte[][] Documents = [CanonicalOf(DocumentOf(Account)), CanonicalOf(DocumentOf(Sender))];
        private static readonly byte[] NoArguments = "{}"u8.ToArray();
        private static readonly DecisionCommand Return = new(CommandKind.Return) { Json = "null"u8.ToArray() };

        public int Received { get; private set; }

        public WorkflowId LastAccount { get; private set; }

        public bool AddressesById { get; set; }

        public WorkerHello Hello(string id, IEnumerable<string> tokens) =>
            new(id, [new("a", 8, [new(Account), new(Sender), new(LateSender), new(Caller)])], [], [.. tokens]);

        public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end)
        {
            var dispatch = attempt.Assignment.Dispatch;
            if (dispatch.Tool == Account) LastAccount = attempt.Id.Workflow;
            var answer = new DecisionAnswer(Documents, Decide(dispatch.Tool, dispatch.ForWorker!.Decide!));
            end(ToolOutcome.Succeeded(JsonValue.Create(Convert.ToBase64String(answer.Encode())), TimeSpan.Zero));
        }

        private static byte[] CanonicalOf(string json) => SealingCluster.Submission("k", json).Definition.ToArray();

        private static DecisionCommand[] ContinueAs(string tool, int document) =>
            [new(CommandKind.Continue) { Name = tool, Document = document, Json = NoArguments }, Return];

        private DecisionCommand[] Decide(string tool, DecisionRequest request)
        {
            var input = request.Inputs[0].Kind;
            if (input == InputKind.Event) Received++;
            return (tool, input) switch
            {
                (Account, InputKind.Started) => [new(CommandKind.Wait, 1) { Name = "add" }],
                (Account, _) when !AddressesById => ContinueAs(Account, document: 0),
                (LateSender, _) => ContinueAs(Sender, document: 1),
                (Caller, InputKind.Started) => [new(CommandKind.Call, 1) { Name = Account, Json = NoArguments }],
                (Sender, InputKind.Started) => [new(CommandKind.Wait, 1) { DeadlineMs = request.TimeMs + 2_500 }],
                (Sender, _) => [Signal(), Enqueue(), Return],
                _ => [Return],
            };
        }

        private DecisionCommand Signal() => new(CommandKind.Send, 2)
        {
            Name = "add",
            Json = NoArguments,
            Outgoing = AddressesById ? new OutgoingMessage("add", "") { Recipient = LastAccount } : new OutgoingMessage("add", "account"),
        };

        private static DecisionCommand Enqueue() => new(CommandKind.Send, 3)
        {
            Name = "enqueue",
            Json = NoArguments,
            Outgoing = new OutgoingMessage("", "") { Definition = CanonicalOf(SealingCluster.Succeeds) },
        };
    }
}
