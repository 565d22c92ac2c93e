using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Grpc;
using Swim.Node.Secrets;
using Swim.Node.Serving;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using WorkerStream = Swim.Simulation.Workers.WorkerStream;

namespace Swim.Testing.Engine;

/// <summary>
/// Connects the application's handlers to one process of a simulated node, as an in-process worker. The handlers run as they do on a real
/// node, except that each attempt is a <c>UserWorkItem</c>, so only one runs at a time.
/// </summary>
internal sealed class TestWorker(
    TestClusterContext context, ClusterController cluster, UserCodeRunner runner, FaultInjector faults, SimNode node)
{
    private static readonly TimeSpan LinkDelay = TimeSpan.FromMilliseconds(0.05);
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ResultDelayMax = TimeSpan.FromMilliseconds(20);

    private readonly ProcessLife _life = node.Process!.Life;
    private readonly string _name = NodeSnapshot.NameOf(node.Index);
    private readonly Prng _prng = cluster.Draw($"results of {node.Index} from {cluster.Clock.Ticks}");
    private readonly Dictionary<string, (UserWorkItem WorkItem, AttemptOutbox Outbox, string TaskKey)> _attempts = [];
    private WorkerStream _stream = null!;
    private WorkerSecrets _secrets = null!;

    private SimulatedApi Api => field ??= new(context.Services.GetRequiredService<TestNodes>(), node.Index);

    private WorkerDecisionHandler Decisions => field ??= new(Api, null);

    public void Connect()
    {
        var handlers = context.Services.GetRequiredService<HandlerTable>();
        if (handlers.Count == 0) return;
        cluster.Killed += OnKilled;
        var hello = WorkerMapping.FromProto(handlers.CreateHello($"{_name}-{cluster.Clock.Ticks}", [])) with { IsInProcess = true };
        _secrets = new WorkerSecrets(new SecretStore(context.Node.Secrets), hello);
        Open(hello);
    }

    private void Open(WorkerHello hello)
    {
        _stream = new WorkerStream(cluster.Timeline, node, LinkDelay, output => OnOutput(output, hello));
        _stream.Send(hello);
    }

    private void OnOutput(WorkerOutput output, WorkerHello hello)
    {
        switch (_life.IsOver ? null : _secrets.Substitute(output, _stream.Send))
        {
            case PingWorker:
                _stream.Send(new WorkerHeartbeat());
                break;
            case DismissWorker:
                After(ConnectPause, () => Open(hello));
                break;
            case AssignToWorker assign:
                Decisions.OnOutput(assign);
                Queue(assign.Token, WorkerMapping.ToProto(assign, _name).Assignment);
                break;
            case CancelAtWorker cancel when _attempts.TryGetValue(cancel.Token, out var cancelled):
                cancelled.Outbox.CancelReason ??= cancel.Reason;
                cancelled.WorkItem.Stop();
                break;
            case ReleaseWorker release when _attempts.Remove(release.Token, out var released):
                Decisions.OnOutput(release);
                released.WorkItem.Stop();
                break;
        }
    }

    private void OnKilled(int killed)
    {
        if (killed != node.Index) return;
        cluster.Killed -= OnKilled;
        foreach (var (workItem, _, _) in _attempts.Values) workItem.Stop();
    }

    private void Queue(string token, V1.Assignment task)
    {
        var outbox = new AttemptOutbox(token, static _ => { })
        {
            Journal = async read => (await Decisions.ReadJournalAsync(token, read, CancellationToken.None).ConfigureAwait(false)).Journal,
        };
        var workItem = new UserWorkItem($"The handler of {task.Tool}", stop => RunAsync(token, task, outbox, stop))
        {
            OnWaiting = () => SendNotes(outbox),
        };
        _attempts[token] = (workItem, outbox, task.IdempotencyKey);
        runner.Add(workItem);
    }

    // This method runs on a handler thread. The action that it returns runs on the driver's thread.
    private async Task<Action> RunAsync(string token, V1.Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var message = await context.Services.GetRequiredService<AttemptRunner>().RunAsync(task, _name, outbox, stop).ConfigureAwait(false);
        message.Token = token;
        var result = await ResultOfAsync(message).ConfigureAwait(false);
        return () => OnReturned(task, outbox, result, message.Decided);
    }

    private Task<ResultInput> ResultOfAsync(V1.WorkerMessage message) => message switch
    {
        { Workflow: { } child } => new ReturnedWorkflowValidator(Api, null).ReadAsync(message.Token, child, CancellationToken.None),
        { Decided: { } answer } => Decisions.ReadAsync(message.Token, answer, CancellationToken.None),
        _ => Task.FromResult((ResultInput)WorkerMapping.FromProto(message)!),
    };

    private void OnReturned(V1.Assignment task, AttemptOutbox outbox, ResultInput result, V1.DecisionAnswer? decided)
    {
        if (_life.IsOver) return;
        if (decided is not null) cluster.Chains.OnDecided(task, decided);
        SendNotes(outbox);
        After(_prng.Between(TimeSpan.Zero, ResultDelayMax), () => _stream.Send(_secrets.Sanitize(result)));
        cluster.Clock.KeepRunning(2 * ResultDelayMax);
        if (result.Kind == AttemptOutcomeKind.Succeeded)
            faults.OnSucceeded(node.Index, task, _attempts.Values.Select(static attempt => attempt.TaskKey));
    }

    private void SendNotes(AttemptOutbox outbox)
    {
        foreach (var note in outbox.Take()) _stream.Send(_secrets.Sanitize(WorkerMapping.FromProto(note)!));
    }

    private void After(TimeSpan delay, Action action) =>
        cluster.Timeline.After(delay, new SimEvent(EventKind.Worker, node.Index, _life, default, action));
}
