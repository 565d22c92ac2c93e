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
/// Runs a test cluster on a dedicated thread, which alone accesses the simulation and decides what happens next. It answers API calls
/// before it starts handlers, and runs handlers before it advances virtual time. When nothing is left to do, the cluster is idle, and
/// waiting tests continue. See docs/internals/testing.md.
/// </summary>
internal sealed class Driver : IDisposable
{
    // After a call that creates work, the driver waits this long in real time for the test's next call. Calls in quick succession then
    // don't race with the simulation, so a seed reproduces the run.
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

    /// <summary>Starts the nodes, and returns once they have formed a cluster.</summary>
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

    /// <summary>A snapshot of the nodes for other threads, taken the last time that the driver let another thread continue.</summary>
    public IReadOnlyList<NodeSight> Sights => _sights;

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>
    /// Queues an action for the driver's thread. Like all public methods of this class, it can be called from any thread.
    /// </summary>
    public void Post(Action<Driver> act) => _inbox.Add(act);

    /// <summary>
    /// Registers the background services and runs them once, so that the application's schedules exist when it has started.
    /// </summary>
    public Task BeginChoresAsync(IServiceProvider services)
    {
        var chores = services.GetServices<Chore>().ToList();
        foreach (var chore in chores) chore.Woken += () => Post(_ => OnWoken(chore));
        return RestAsync(_ => _chores.Add(chores));
    }

    /// <summary>Runs an optional action on the driver's thread, and then waits until the cluster is idle.</summary>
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
        // A token runs its callbacks in reverse order. This one is registered after the wait's, or it could be disposed before it has run.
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
            // Every waiting caller must receive the exception, whatever its type.
            _ended.SetException(Stopping.IsCancellationRequested ? new ObjectDisposedException(nameof(SwimTestCluster)) : failure);
            _turns.StopAll();
        }
    }

    /// <summary>Performs the most urgent next step. The order of the branches defines the priorities.</summary>
    private void GoOn()
    {
        if (_calls.HasAnswers) DeliverAnswers();
        else if (_calls.HasUnanswered) _calls.Step();
        else if (_turns.TimeToWait() is { } time) Await(time);
        else if (GraceLeft() is { } left) Await(left);
        else if (_turns.HasNext) StartNextTurn();
        else if (!TryWork() && !_calls.TryLookFor(isOfTurns: false) && !Pace.TryFinishAwaited(_calls.Awaited, _chores.NextTicks)) Rest();
    }

    // A handler that waits for a workflow is resumed before any time is spent on work that may be stuck.
    private bool TryWork() => _chores.TryQueueDue() || Pace.TryRunOn() || _calls.TryLookFor(isOfTurns: true) || _chores.TryQueuePolls()
        || Pace.TryAdvance(_chores.NextTicks) || Pace.TryFinishWork(_chores.NextTicks);

    // The caller continues immediately on another thread, and must see the current state of the nodes.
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
