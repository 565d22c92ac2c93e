using System.Text.Json.Nodes;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;
using Swim.Simulation.Tests.History;
using Swim.Simulation.Workers;
using Xunit;

namespace Swim.Simulation.Tests.Methods;

/// <summary>A workflow method enqueues jobs with reusable keys while the clocks are ahead, and is restamped before it is done.</summary>
public sealed class RestampedMessageTests
{
    private const int Jobs = 8;
    private const string Method = """{"tasks":[{"id":"m","tool":"a:sender","replay":true}],"output":"$OUTPUT[m]"}""";

    private readonly SealingCluster _cluster = new(3);
    private readonly Writes _writes = new();

    [Fact]
    public void Jobs_that_were_stored_without_a_reply_are_not_stored_again()
    {
        var sender = SendAndRestamp(static message => message is ForwardAnswer { Reply: Submitted });

        AssertEachJobOnce(sender);
        Assert.Empty(_writes.Calls);
    }

    [Fact]
    public void Jobs_that_never_arrived_get_a_current_call_id_that_the_next_planner_uses_too()
    {
        var sender = SendAndRestamp(static message => message is Forward { Command: SubmitCommand { EnqueuedBy: not null } });
        Drop(static message => message is ForwardAnswer { Reply: Submitted });
        Assert.True(_cluster.RunUntil(() => _writes.Workflows.Count > Jobs, seconds: 60));
        var calls = _writes.Calls.ToList();

        _cluster.Simulator.Inflict(new CrashFault(_cluster.Simulator.Owners.Of(sender).First().Index, LosesPower: false));
        Drop(static _ => false);

        AssertEachJobOnce(sender);
        Assert.NotEmpty(calls);
        Assert.Equal(calls.Order(), _writes.Calls.Order());
    }

    private WorkflowId SendAndRestamp(Predicate<PeerMessage> isLost)
    {
        _ = new SimWorker(_cluster.Simulator, 0, new Sender());
        _cluster.Simulator.Inflict(new WrongClocksFault([0, 1, 2], TimeSpan.FromHours(1)));
        _cluster.Run(20);
        _cluster.Simulator.World.Observers.Add(_writes);
        var submit = SealingCluster.Submission("sender", Method);
        Drop(isLost);
        _cluster.Simulator.Owners.Of(submit.Id).First().Ask(submit, static _ => { });
        _cluster.Run(1);
        Assert.InRange(_writes.Delivered.Count, 1, Jobs - 1);

        _cluster.Simulator.Inflict(new WrongClocksFault([0, 1, 2], TimeSpan.Zero));
        _cluster.Simulator.Inflict(new RestampFault());
        Drop(static _ => false);
        return submit.Id;
    }

    private void Drop(Predicate<PeerMessage> isLost)
    {
        _cluster.Simulator.World.RewriteMessage = (_, message) => Filter(message);

        PeerMessage Filter(PeerMessage message) => message is PeerBatch batch ? batch with { Messages = [.. batch.Messages.Select(Filter)] }
            : isLost(message) ? new PushCells([]) : message;
    }

    private void AssertEachJobOnce(WorkflowId sender)
    {
        Assert.True(_cluster.RunUntil(() => _writes.Delivered.Count == Jobs, seconds: 60));
        Assert.Equal(Jobs, _writes.Workflows.Count(id => id != sender));
    }

    private sealed class Writes : IObserver
    {
        public HashSet<WorkflowId> Workflows { get; } = [];

        public HashSet<ulong> Delivered { get; } = [];

        public HashSet<CallId> Calls { get; } = [];

        public void OnWriting(int node, Cell cell, Now now)
        {
            if (cell.Key.Kind == CellKind.Definition) Workflows.Add(cell.Key.Workflow);
            if (cell.Key.Kind != CellKind.Delivery) return;
            var record = DeliveryRecord.Of(cell);
            if (record.Stage == DeliveryStage.Finished) Delivered.Add(cell.Key.Subkey.A);
            if (record.Call != default) Calls.Add(record.Call);
        }
    }

    private sealed class Sender : IWorkerHandlers
    {
        public WorkerHello Hello(string id, IEnumerable<string> tokens) => new(id, [new("a", 8, [new("a:sender")])], [], [.. tokens]);

        public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end)
        {
            var answer = new DecisionAnswer(
                [], [.. Enumerable.Range(1, Jobs).Select(Enqueue), new(CommandKind.Return) { Json = "null"u8.ToArray() }]);
            end(ToolOutcome.Succeeded(JsonValue.Create(Convert.ToBase64String(answer.Encode())), TimeSpan.Zero));
        }

        private static DecisionCommand Enqueue(int step) => new(CommandKind.Send, step)
        {
            Name = "enqueue",
            Json = "{}"u8.ToArray(),
            Outgoing = new OutgoingMessage("", $"job-{step}")
            {
                Definition = SealingCluster.Submission("k").Definition.ToArray(),
                Options = new SubmissionOptions { Policy = KeyPolicy.SkipWhileOpen },
            },
        };
    }
}
