using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Primitives;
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
internal sealed class TestWorker(Setting setting, Machines machines, Turns turns, Faults faults, SimNode node)
{
    private static readonly TimeSpan LinkDelay = TimeSpan.FromMilliseconds(0.05);
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ResultDelayMax = TimeSpan.FromMilliseconds(20);

    private readonly ProcessLife _life = node.Process!.Life;
    private readonly string _name = NodeSight.NameOf(node.Index);
    private readonly Prng _prng = machines.Draw($"results of {node.Index} from {machines.Pace.Ticks}");
    private readonly Dictionary<string, (Turn Turn, AttemptOutbox Outbox)> _attempts = [];
    private WorkerStream _stream = null!;
    private WorkerSecrets _secrets = null!;

    private SimulatedApi Api => field ??= new(setting.Services.GetRequiredService<TestNodes>(), node.Index);

    private WorkerDecisions Decisions => field ??= new(Api, null);

    public void Connect()
    {
        var handlers = setting.Services.GetRequiredService<HandlerTable>();
        if (handlers.Count == 0) return;
        machines.Killed += OnKilled;
        var hello = WorkerMapping.FromProto(handlers.Hello($"{_name}-{machines.Pace.Ticks}", [])) with { IsInProcess = true };
        _secrets = new WorkerSecrets(new SecretStore(setting.Node.Secrets), hello);
        Open(hello);
    }

    private void Open(WorkerHello hello)
    {
        _stream = new WorkerStream(machines.Timeline, node, LinkDelay, output => OnOutput(output, hello));
        _stream.Send(hello);
    }

    private void OnOutput(WorkerOutput output, WorkerHello hello)
    {
        switch (_life.IsOver ? null : _secrets.Fill(output, _stream.Send))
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
                cancelled.Turn.Stop();
                break;
            case ReleaseWorker release when _attempts.Remove(release.Token, out var released):
                Decisions.OnOutput(release);
                released.Turn.Stop();
                break;
        }
    }

    private void OnKilled(int killed)
    {
        if (killed != node.Index) return;
        machines.Killed -= OnKilled;
        foreach (var (turn, _) in _attempts.Values) turn.Stop();
    }

    private void Queue(string token, V1.Assignment task)
    {
        var outbox = new AttemptOutbox(token, static _ => { })
        {
            Journal = async read => (await Decisions.ReadJournalAsync(token, read, CancellationToken.None).ConfigureAwait(false)).Journal,
        };
        var turn = new Turn($"The handler of {task.Tool}", stop => RunAsync(token, task, outbox, stop))
        {
            OnWaiting = () => SendNotes(outbox),
        };
        _attempts[token] = (turn, outbox);
        turns.Add(turn);
    }

    // This method runs on a handler thread. The action that it returns runs on the driver's thread.
    private async Task<Action> RunAsync(string token, V1.Assignment task, AttemptOutbox outbox, CancellationToken stop)
    {
        var end = await setting.Services.GetRequiredService<AttemptRunner>().RunAsync(task, _name, outbox, stop).ConfigureAwait(false);
        end.Token = token;
        var result = await ResultOfAsync(end).ConfigureAwait(false);
        return () => OnReturned(task, outbox, result, end.Decided);
    }

    private Task<ResultInput> ResultOfAsync(V1.WorkerMessage end) => end switch
    {
        { Workflow: { } child } => new ReturnedWorkflows(Api, null).ReadAsync(end.Token, child, CancellationToken.None),
        { Decided: { } answer } => Decisions.ReadAsync(end.Token, answer, CancellationToken.None),
        _ => Task.FromResult((ResultInput)WorkerMapping.FromProto(end)!),
    };

    private void OnReturned(V1.Assignment task, AttemptOutbox outbox, ResultInput result, V1.DecisionAnswer? decided)
    {
        if (_life.IsOver) return;
        if (decided is not null) machines.Chains.OnDecided(task, decided);
        SendNotes(outbox);
        After(_prng.Between(TimeSpan.Zero, ResultDelayMax), () => _stream.Send(_secrets.Guard(result)));
        machines.Pace.KeepRunning(2 * ResultDelayMax);
        if (result.Kind == AttemptOutcomeKind.Succeeded) faults.OnSucceeded(node.Index, task);
    }

    private void SendNotes(AttemptOutbox outbox)
    {
        foreach (var note in outbox.Take()) _stream.Send(_secrets.Guard(WorkerMapping.FromProto(note)!));
    }

    private void After(TimeSpan delay, Action act) =>
        machines.Timeline.After(delay, new SimEvent(EventKind.Worker, node.Index, _life, default, act));
}
