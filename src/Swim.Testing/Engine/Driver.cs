using System.Diagnostics;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Chores;
using Swim.Core.Contract;
using Swim.Node.Calls;
using Swim.Node.Hosting;

namespace Swim.Testing.Engine;

/// <summary>
/// The thread of a simulated cluster. It alone touches the simulation, and decides what happens next: calls go before handlers, and
/// handlers before time. Design: docs/internals/testing.md.
/// </summary>
internal sealed class Driver : IDisposable
{
    // A test's next call usually follows within this real time. Holding still for it lets a seed repeat the run.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(250);

    private readonly Mailbox<Action<Driver>> _inbox = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<TaskCompletionSource> _resting = [];
    private readonly Turns _turns;
    private readonly Calls _calls;
    private readonly ChoreTurns _chores;
    private readonly TimeSpan _patience;
    private readonly ILogger _log;
    private volatile IReadOnlyList<NodeSight> _sights;
    private long? _graceFrom;
    private bool _isRestWanted;
    private bool _hasReportedRetry;

    /// <summary>Starts the nodes, and returns when they are a cluster.</summary>
    public Driver(Setting setting)
    {
        _patience = setting.Test.HandlerPatience;
        _log = setting.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Swim.Testing");
        Reading = new ReadingRoom(setting.Node.Memory);
        _turns = new Turns(Post, _patience);
        Machines = new Machines(setting);
        Pace = Machines.Pace;
        Faults = new Faults(setting.Test, Machines);
        _calls = new Calls(Machines);
        _chores = new ChoreTurns(_turns, Pace);
        Machines.Boot(node => new TestWorker(setting, Machines, _turns, Faults, node).Connect());
        _sights = Machines.Look();
        new Thread(Run) { IsBackground = true, Name = "Swim test cluster" }.UnsafeStart();
    }

    public Machines Machines { get; }

    public Pace Pace { get; }

    public Faults Faults { get; }

    public ReadingRoom Reading { get; }

    /// <summary>The nodes as they were when the driver last gave way to another thread.</summary>
    public IReadOnlyList<NodeSight> Sights => _sights;

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Has the driver's thread do something. Of any thread, as are all public methods here.</summary>
    public void Post(Action<Driver> act) => _inbox.Add(act);

    /// <summary>Runs the chores once, so that the schedules of the application are there when it has started.</summary>
    public Task BeginChoresAsync(IServiceProvider services)
    {
        var chores = services.GetServices<Chore>().ToList();
        foreach (var chore in chores) chore.Woken += () => Post(_ => OnWoken(chore));
        return RestAsync(_ => _chores.Add(chores));
    }

    /// <summary>Acts, and then waits until the cluster rests.</summary>
    public async Task RestAsync(Action<Driver>? act)
    {
        if (Turn.Current is { } turn)
            throw new InvalidOperationException($"{turn.Name} cannot wait for the cluster to rest: the cluster waits for it.");
        var rest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ =>
        {
            Pace.OnNewWork();
            act?.Invoke(this);
            _chores.OnRestWanted();
            _resting.Add(rest);
            _isRestWanted = true;
        });
        await (await Task.WhenAny(rest.Task, _ended.Task).ConfigureAwait(false)).ConfigureAwait(false);
    }

    public async Task<Reply?> AskAsync(int node, Command command, CancellationToken cancel)
    {
        var call = new Call(node, command, Turn.Current);
        Post(_ => OnCall(call));
        var first = Task.WhenAny(call.Answer.Task, _ended.Task).WaitAsync(cancel);
        // A token calls the last callback first. Were that the wait's, this one would be disposed before it has run.
        using var giving = cancel.Register(() => Post(_ => _calls.Drop(call)));
        if (await first.ConfigureAwait(false) == call.Answer.Task)
            return await call.Answer.Task.ConfigureAwait(false);
        throw ApiErrors.Of(StatusCode.FailedPrecondition, "TEST_CLUSTER_STOPPED", _ended.Task.Exception!.InnerException!.Message);
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _inbox.Close();
    }

    private void Run()
    {
        try
        {
            while (true)
            {
                while (Take(0) is { } act) act(this);
                GoOn();
            }
        }
        catch (Exception failure)
        {
            // Whoever waits must be told, whatever it was.
            _ended.SetException(Stopping.IsCancellationRequested ? new ObjectDisposedException(nameof(SwimTestCluster)) : failure);
            _turns.StopAll();
        }
    }

    private void GoOn()
    {
        if (_calls.HasAnswers) DeliverAnswers();
        else if (_calls.HasUnanswered) _calls.Step();
        else if (_turns.TimeToWait() is { } time) Await(time);
        else if (GraceLeft() is { } left) Await(left);
        else if (_turns.HasNext) StartNextTurn();
        else if (!TryWork() && !_calls.TryLookFor(isOfTurns: false) && !Pace.TryFinishAwaited(_calls.Awaited, _chores.NextTicks)) Rest();
    }

    // A handler that waits for a workflow goes on before any time is spent on work that may be stuck.
    private bool TryWork() => _chores.TryQueueDue() || Pace.TryRunOn() || _calls.TryLookFor(isOfTurns: true) || _chores.TryQueuePolls()
        || Pace.TryAdvance(_chores.NextTicks) || Pace.TryFinishWork(_chores.NextTicks);

    // A caller goes on at once, on another thread, and must see the nodes as they are now.
    private void DeliverAnswers()
    {
        _sights = Machines.Look();
        _calls.DeliverAnswers();
    }

    private void StartNextTurn()
    {
        _sights = Machines.Look();
        _chores.OnOutsideRan(_turns.StartNext());
    }

    private void Rest()
    {
        _sights = Machines.Look();
        if (_resting.Count > 0 && !_hasReportedRetry && Pace.IsRetryBehindSchedule)
        {
            _hasReportedRetry = true;
            TestClusterLog.RetryBehindSchedule(_log);
        }

        foreach (var rest in _resting) rest.SetResult();
        _resting.Clear();
        _isRestWanted = false;
        if (!Await(_patience) && !Debugger.IsAttached) _calls.GiveUpPolls();
    }

    private bool Await(TimeSpan time)
    {
        _sights = Machines.Look();
        if (Take((int)Math.Min(Math.Ceiling(time.TotalMilliseconds), int.MaxValue)) is not { } act) return false;
        act(this);
        return true;
    }

    private Action<Driver>? Take(int waitMs)
    {
        var act = _inbox.Take(waitMs);
        Stopping.ThrowIfCancellationRequested();
        return act;
    }

    private TimeSpan? GraceLeft() =>
        !_isRestWanted && _graceFrom is { } from && Grace - Stopwatch.GetElapsedTime(from) is var left && left > TimeSpan.Zero
            ? left
            : null;

    private void OnCall(Call call)
    {
        if (call.Turn is null && call.IsPoll) OnAwaited();
        if (call.Turn is null && !call.IsRead) OnNewWork();
        if (call.Turn is null) _chores.OnOutsideRan(null);
        _calls.Add(call);
    }

    private void OnAwaited()
    {
        _isRestWanted = true;
        Pace.OnAwaited();
    }

    private void OnWoken(Chore chore)
    {
        _chores.Wake(chore);
        if (!_turns.HasRunning) OnNewWork();
    }

    private void OnNewWork()
    {
        _graceFrom = Stopwatch.GetTimestamp();
        Pace.OnNewWork();
    }
}
