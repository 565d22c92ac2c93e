using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation.Workers;

/// <summary>A worker outside the nodes that keeps to the protocol of docs/reference/worker-protocol.md, with a true clock.</summary>
internal class SimWorker
{
    /// <summary>With this word in its arguments, a handler runs to its end unless its process is killed.</summary>
    public const string IgnoresToken = "ignores_token";

    /// <summary>With this word in its arguments, a handler ends its process after a second.</summary>
    public const string EndsProcess = "ends_process";

    protected static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private readonly string _name;
    private readonly int _index;
    private readonly Prng _prng;
    private readonly IWorkerHandlers? _handlers;
    private readonly SortedDictionary<string, SimAttempt> _attempts = new(StringComparer.Ordinal);
    private readonly List<SimAttempt> _stubborn = [];
    private int _node;
    private int _life;
    private TimeSpan _heard;
    private TimeSpan _givesUpAt;
    private TimeSpan _awayUntil;
    private TimeSpan? _shutDownAt;

    /// <summary>Without <paramref name="handlers"/>, it serves <see cref="SimPool"/>.</summary>
    public SimWorker(Simulator cluster, int index, IWorkerHandlers? handlers = null)
    {
        (Cluster, _name, _handlers) = (cluster, $"w{index}", handlers);
        (_index, _node, _prng) = (index, index, cluster.Draw($"worker {index}"));
        cluster.Post(EventKind.Worker, -1, _prng.Between(TimeSpan.Zero, Step), OnTick);
    }

    /// <summary>Creates a worker that does nothing until the derived class connects it.</summary>
    protected SimWorker(Simulator cluster, SimNode home, string name, IWorkerHandlers? handlers) =>
        (Cluster, Home, _name, _handlers, _prng) = (cluster, home, name, handlers, cluster.Draw(name));

    /// <summary>Those that it runs now.</summary>
    public IEnumerable<SimAttempt> Running => _attempts.Values.Where(static attempt => attempt.Result is null);

    /// <summary>True while a handler runs, even one whose attempt has been released.</summary>
    public bool IsBusy => Running.Any() || _stubborn.Count > 0;

    /// <summary>True once <see cref="ShutDown"/> has been called.</summary>
    public bool IsShuttingDown => _shutDownAt is not null;

    /// <summary>The time at which its graceful shutdown finished, or null.</summary>
    public TimeSpan? ExitedAt { get; private set; }

    /// <summary>The only node that it connects to, or null if it tries all in turn.</summary>
    public SimNode? Home { get; init; }

    /// <summary>The node that it has tried last.</summary>
    public SimNode Node => Home ?? Cluster.Nodes[_node % Cluster.Nodes.Count];

    protected Simulator Cluster { get; }

    protected WorkerStream? Stream { get; private set; }

    /// <inheritdoc cref="SimAttempt.Host"/>
    protected virtual int? Host => null;

    private string Id => $"{_name}.{_life}";

    /// <summary>The process is killed, and another starts after that time.</summary>
    public virtual void Crash(TimeSpan away)
    {
        Kill();
        _awayUntil = Cluster.Elapsed + away;
    }

    /// <summary>Its stream goes silent, and it reaches no node for that time.</summary>
    public virtual void Cut(TimeSpan away)
    {
        Stream?.IsCut = true;
        _awayUntil = Cluster.Elapsed + away;
    }

    /// <summary>It asks for no more tasks, and exits permanently once it has been released from its attempts.</summary>
    public void ShutDown()
    {
        if (IsShuttingDown) return;
        _shutDownAt = Cluster.Elapsed;
        Stream?.Send(new WorkerDrains());
    }

    protected virtual WorkerHello PoolHello(string id, IEnumerable<string> tokens) => SimPool.Hello(_index, id, tokens);

    protected virtual void After(TimeSpan delay, Action happen) => Cluster.Post(EventKind.Worker, -1, delay, happen);

    protected void Kill()
    {
        Disconnect();
        var killed = _stubborn.ToList();
        _stubborn.Clear();
        foreach (var attempt in killed) End(attempt, null);
        StopAll();
        _attempts.Clear();
        _life++;
    }

    protected void StopExpiredAttempts()
    {
        foreach (var attempt in Running.Where(attempt => attempt.LeaseUntilUnixMs is > 0 and var ms && ms <= Cluster.TrueMs))
            End(attempt, null);
    }

    /// <summary>Connects to <see cref="Node"/>, which must be up.</summary>
    protected void Open(TimeSpan delay)
    {
        Stream = new WorkerStream(Cluster.Timeline, Node, delay, OnOutput) { IsInProcess = Host is not null };
        var hello = _handlers?.Hello(Id, _attempts.Keys) ?? PoolHello(Id, _attempts.Keys);
        Stream.Send(hello with { IsInProcess = Stream.IsInProcess });
        if (IsShuttingDown) Stream.Send(new WorkerDrains());
        foreach (var attempt in _attempts.Values.Where(static attempt => attempt.Result is not null)) Report(attempt);
    }

    protected void Disconnect()
    {
        Stream?.Close();
        Stream = null;
    }

    private void OnTick()
    {
        // An assignment may still have been on its way when the shutdown began.
        if (_shutDownAt + Step <= Cluster.Elapsed && _attempts.Count == 0)
        {
            Disconnect();
            ExitedAt = Cluster.Elapsed;
            return;
        }

        After(Tick, OnTick);
        if (Stream is { IsReset: true } || Cluster.Elapsed >= _givesUpAt) Disconnect();
        if (Cluster.Elapsed - _heard >= WorkerTiming.Lease) OnLeaseExpired();
        StopExpiredAttempts();
        if (Stream is null && Cluster.Elapsed >= _awayUntil) Connect();
    }

    private void OnLeaseExpired()
    {
        foreach (var attempt in _attempts.Values) attempt.LeaseExpiredAt ??= Cluster.Elapsed;
        StopAll();
    }

    private void Connect()
    {
        _node++;
        if (!Node.IsUp) return;
        _givesUpAt = Cluster.Elapsed + Silence;
        Open(_prng.Between(TimeSpan.FromMilliseconds(0.1), TimeSpan.FromMilliseconds(3)));
    }

    private void OnOutput(WorkerOutput output)
    {
        if (output is not DismissWorker) (_heard, _givesUpAt) = (Cluster.Elapsed, Cluster.Elapsed + Silence);
        switch (output)
        {
            case PingWorker: Stream!.Send(new WorkerHeartbeat()); break;
            case AssignToWorker assignment: Begin(assignment); break;
            case CancelAtWorker said when _attempts.TryGetValue(said.Token, out var attempt): End(attempt, null); break;
            case RenewAtWorker said when _attempts.TryGetValue(said.Token, out var attempt):
                attempt.LeaseUntilUnixMs = said.UntilUnixMs;
                break;
            case ReleaseWorker said when _attempts.Remove(said.Token, out var attempt):
                Cluster.World.Observers.OnReleased(attempt);
                End(attempt, null);
                break;
            case DismissWorker: Disconnect(); break;
        }
    }

    private void CheckFit(Dispatch dispatch)
    {
        var hello = PoolHello(Id, []);
        Invariant.Holds(hello.Pools[0].Handlers.Any(handler => handler.Tool == dispatch.Tool), "a worker gets only tasks that it has");
        Invariant.Holds(dispatch.ForWorker!.Capabilities.Length == 0 || hello.Capabilities.Count > 0, "a worker has what its task needs");
        Invariant.Holds(Running.Except(_stubborn).Count() < hello.Pools[0].Slots, "a worker gets no more tasks than it has slots");
    }

    private void Begin(AssignToWorker assignment)
    {
        var dispatch = assignment.Dispatch;
        if (_handlers is null) CheckFit(dispatch);
        var attempt = new SimAttempt(assignment) { Host = Host };
        if (!_attempts.TryAdd(assignment.Token, attempt)) return;
        Cluster.World.Observers.OnAssigned(attempt);
        if (dispatch.Arguments.Span.IndexOf(Encoding.UTF8.GetBytes(IgnoresToken)) >= 0) _stubborn.Add(attempt);
        if (dispatch.Arguments.Span.IndexOf(Encoding.UTF8.GetBytes(EndsProcess)) >= 0) After(Step, () => CrashUnder(attempt));
        if (_handlers is not null)
        {
            _handlers.Run(attempt, Node, end => After(end?.Delay ?? Tick, () => End(attempt, end)));
            return;
        }

        var outcome = SimPool.Run(dispatch);
        After(outcome.Delay, () => End(attempt, outcome));
        OnStep(attempt);
    }

    private void CrashUnder(SimAttempt attempt)
    {
        if (attempt.Result is null) Crash(Step);
    }

    private void OnStep(SimAttempt attempt)
    {
        if (attempt.Result is not null) return;
        var (token, step) = (attempt.Assignment.Token, ++attempt.Steps);
        Stream?.Send(new LogInput(token, "info", $"{Id} {attempt.Id.Token} step {step}"));
        Stream?.Send(new CheckpointInput(token, Encoding.UTF8.GetBytes($"{step}")));
        Stream?.Send(new ProgressInput(token, new TaskProgress(step, "")));
        After(Step, () => OnStep(attempt));
    }

    private void StopAll()
    {
        foreach (var attempt in Running) End(attempt, null);
    }

    private void End(SimAttempt attempt, ToolOutcome? outcome)
    {
        if (attempt.Result is not null || (outcome is null && _stubborn.Contains(attempt))) return;
        _stubborn.Remove(attempt);
        var kind = outcome is null ? AttemptOutcomeKind.Stopped
            : outcome.IsSuccess ? AttemptOutcomeKind.Succeeded
            : AttemptOutcomeKind.Failed;
        var output = outcome?.OutputJson ?? default;
        if (kind == AttemptOutcomeKind.Succeeded && BinaryOutputOf(attempt, outcome!) is { } binary) output = binary;
        attempt.Result = new ResultInput(attempt.Assignment.Token, kind, output, outcome?.Failure ?? TaskFailure.None);
        Cluster.World.Observers.OnFinished(attempt);
        Report(attempt);
    }

    private byte[]? BinaryOutputOf(SimAttempt attempt, ToolOutcome outcome) =>
        _handlers is null ? ReturningTool.OutputOf(attempt.Assignment.Dispatch) : MethodHandlers.AnswerIn(outcome);

    private void Report(SimAttempt attempt)
    {
        if (Stream is null) return;
        attempt.ReportedTo.Add(Node.Id);
        Stream.Send(attempt.Result!);
    }
}
