using System.Text;
using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Planning;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation.Workers;

/// <summary>A worker outside the nodes that keeps to the protocol of docs/reference/worker-protocol.md, with a true clock.</summary>
internal sealed class SimWorker
{
    /// <summary>With this word in its arguments, a handler runs to its end unless its process is killed.</summary>
    public const string IgnoresToken = "ignores_token";

    /// <summary>With this word in its arguments, a handler ends its process after a second.</summary>
    public const string EndsProcess = "ends_process";

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private readonly Simulator _cluster;
    private readonly int _index;
    private readonly Prng _prng;
    private readonly MethodHandlers? _methods;
    private readonly SortedDictionary<string, SimAttempt> _attempts = new(StringComparer.Ordinal);
    private readonly List<SimAttempt> _stubborn = [];
    private WorkerStream? _stream;
    private int _node;
    private int _life;
    private TimeSpan _heard;
    private TimeSpan _givesUpAt;
    private TimeSpan _awayUntil;

    /// <summary>With <paramref name="methods"/>, it serves workflow methods and their steps instead of <see cref="SimPool"/>.</summary>
    public SimWorker(Simulator cluster, int index, MethodHandlers? methods = null)
    {
        _methods = methods;
        (_cluster, _index, _node, _prng) = (cluster, index, index, cluster.Draw($"worker {index}"));
        After(_prng.Between(TimeSpan.Zero, Step), OnTick);
    }

    /// <summary>Those that it runs now.</summary>
    public IEnumerable<SimAttempt> Running => _attempts.Values.Where(static attempt => attempt.Result is null);

    /// <summary>True while a handler runs, even one whose attempt has been released.</summary>
    public bool IsBusy => Running.Any() || _stubborn.Count > 0;

    /// <summary>The only node that it connects to, or null if it tries all in turn.</summary>
    public SimNode? Home { get; init; }

    /// <summary>The node that it has tried last.</summary>
    public SimNode Node => Home ?? _cluster.Nodes[_node % _cluster.Nodes.Count];

    private string Id => $"w{_index}.{_life}";

    /// <summary>The process is killed, and another starts after that time.</summary>
    public void Crash(TimeSpan away)
    {
        Disconnect();
        var killed = _stubborn.ToList();
        _stubborn.Clear();
        foreach (var attempt in killed) End(attempt, null);
        StopAll();
        _attempts.Clear();
        (_life, _awayUntil) = (_life + 1, _cluster.Elapsed + away);
    }

    /// <summary>Its stream goes silent, and it reaches no node for that time.</summary>
    public void Cut(TimeSpan away)
    {
        _stream?.IsCut = true;
        _awayUntil = _cluster.Elapsed + away;
    }

    private void OnTick()
    {
        After(Tick, OnTick);
        if (_stream is { IsReset: true } || _cluster.Elapsed >= _givesUpAt) Disconnect();
        if (_cluster.Elapsed - _heard >= WorkerTiming.Lease) OnLeaseExpired();
        foreach (var attempt in Running.Where(attempt => attempt.LeaseUntilUnixMs is > 0 and var ms && ms <= _cluster.TrueMs))
            End(attempt, null);
        if (_stream is null && _cluster.Elapsed >= _awayUntil) Connect();
    }

    private void OnLeaseExpired()
    {
        foreach (var attempt in _attempts.Values) attempt.LeaseExpiredAt ??= _cluster.Elapsed;
        StopAll();
    }

    private void Connect()
    {
        _node++;
        if (Node is not { IsUp: true } node) return;
        _stream = new WorkerStream(
            _cluster.Timeline, node, _prng.Between(TimeSpan.FromMilliseconds(0.1), TimeSpan.FromMilliseconds(3)), OnOutput);
        _givesUpAt = _cluster.Elapsed + Silence;
        _stream.Send(_methods is null ? SimPool.Hello(_index, Id, _attempts.Keys) : _methods.Hello(Id, _attempts.Keys));
        foreach (var attempt in _attempts.Values.Where(static attempt => attempt.Result is not null)) Report(attempt);
    }

    private void Disconnect()
    {
        _stream?.Close();
        _stream = null;
    }

    private void OnOutput(WorkerOutput output)
    {
        if (output is not DismissWorker) (_heard, _givesUpAt) = (_cluster.Elapsed, _cluster.Elapsed + Silence);
        switch (output)
        {
            case PingWorker: _stream!.Send(new WorkerHeartbeat()); break;
            case AssignToWorker assignment: Begin(assignment); break;
            case CancelAtWorker said when _attempts.TryGetValue(said.Token, out var attempt): End(attempt, null); break;
            case RenewAtWorker said when _attempts.TryGetValue(said.Token, out var attempt):
                attempt.LeaseUntilUnixMs = said.UntilUnixMs;
                break;
            case ReleaseWorker said when _attempts.Remove(said.Token, out var attempt):
                _cluster.World.Observers.OnReleased(attempt);
                End(attempt, null);
                break;
            case DismissWorker: Disconnect(); break;
        }
    }

    private void CheckFit(Dispatch dispatch)
    {
        var hello = SimPool.Hello(_index, Id, []);
        Invariant.Holds(hello.Pools[0].Handlers.Any(handler => handler.Tool == dispatch.Tool), "a worker gets only tasks that it has");
        Invariant.Holds(dispatch.ForWorker!.Capabilities.Length == 0 || hello.Capabilities.Count > 0, "a worker has what its task needs");
        Invariant.Holds(Running.Except(_stubborn).Count() < hello.Pools[0].Slots, "a worker gets no more tasks than it has slots");
    }

    private void Begin(AssignToWorker assignment)
    {
        var dispatch = assignment.Dispatch;
        if (_methods is null) CheckFit(dispatch);
        var attempt = new SimAttempt(assignment);
        if (!_attempts.TryAdd(assignment.Token, attempt)) return;
        _cluster.World.Observers.OnAssigned(attempt);
        if (dispatch.Arguments.Span.IndexOf(Encoding.UTF8.GetBytes(IgnoresToken)) >= 0) _stubborn.Add(attempt);
        if (dispatch.Arguments.Span.IndexOf(Encoding.UTF8.GetBytes(EndsProcess)) >= 0) After(Step, () => CrashUnder(attempt));
        if (_methods is not null)
        {
            _methods.Run(attempt, Node, end => After(end?.Delay ?? Tick, () => End(attempt, end)));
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
        _stream?.Send(new LogInput(token, "info", $"{Id} {attempt.Id.Token} step {step}"));
        _stream?.Send(new CheckpointInput(token, Encoding.UTF8.GetBytes($"{step}")));
        _stream?.Send(new ProgressInput(token, new TaskProgress(step, "")));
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
        _cluster.World.Observers.OnFinished(attempt);
        Report(attempt);
    }

    private byte[]? BinaryOutputOf(SimAttempt attempt, ToolOutcome outcome) =>
        _methods is null ? ReturningTool.OutputOf(attempt.Assignment.Dispatch) : MethodHandlers.AnswerIn(outcome);

    private void Report(SimAttempt attempt)
    {
        if (_stream is null) return;
        attempt.ReportedTo.Add(Node.Id);
        _stream.Send(attempt.Result!);
    }

    private void After(TimeSpan delay, Action happen) => _cluster.Post(EventKind.Worker, -1, delay, happen);
}
