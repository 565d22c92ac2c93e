using System.Diagnostics;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Hosting;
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
    private static readonly TimeSpan NextCallGrace = TimeSpan.FromMilliseconds(250);

    private readonly Mailbox<Action<Driver>> _inbox = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<TaskCompletionSource> _idleWaiters = [];
    private readonly UserCodeRunner _runner;
    private readonly CallDispatcher _calls;
    private readonly PeriodicServiceRunner _periodicServices;
    private readonly TimeSpan _handlerTimeout;
    private volatile IReadOnlyList<NodeSnapshot> _snapshots;
    private long? _graceFrom;
    private bool _isIdleRequested;

    /// <summary>Starts the nodes, and returns once they have formed a cluster.</summary>
    public Driver(TestClusterContext context)
    {
        _handlerTimeout = context.Test.HandlerPatience;
        Reading = new DocumentMemoryQuota(context.Node.Memory);
        _runner = new UserCodeRunner(Post, _handlerTimeout);
        Cluster = new ClusterController(context);
        Clock = Cluster.Clock;
        Faults = new FaultInjector(context.Test, Cluster);
        _calls = new CallDispatcher(Cluster);
        _periodicServices = new PeriodicServiceRunner(_runner, Clock);
        Cluster.Boot(node => new TestWorker(context, Cluster, _runner, Faults, node).Connect());
        _snapshots = Cluster.TakeSnapshots();
        new Thread(Run) { IsBackground = true, Name = "Swim test cluster" }.UnsafeStart();
    }

    public ClusterController Cluster { get; }

    public TimeController Clock { get; }

    public FaultInjector Faults { get; }

    public DocumentMemoryQuota Reading { get; }

    /// <summary>A snapshot of the nodes for other threads, taken the last time that the driver let another thread continue.</summary>
    public IReadOnlyList<NodeSnapshot> Snapshots => _snapshots;

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>
    /// Queues an action for the driver's thread. Like all public methods of this class, it can be called from any thread.
    /// </summary>
    public void Post(Action<Driver> action) => _inbox.Add(action);

    /// <summary>
    /// Registers the background services and runs them once, so that the application's schedules exist when it has started.
    /// </summary>
    public Task StartPeriodicServicesAsync(IServiceProvider services)
    {
        var periodicServices = services.GetServices<PeriodicService>().ToList();
        foreach (var service in periodicServices) service.Woken += () => Post(_ => OnWoken(service));
        return WaitUntilIdleAsync(_ => _periodicServices.Add(periodicServices));
    }

    /// <summary>Runs an optional action on the driver's thread, and then waits until the cluster is idle.</summary>
    public async Task WaitUntilIdleAsync(Action<Driver>? action)
    {
        if (UserWorkItem.Current is { } workItem)
            throw new InvalidOperationException($"{workItem.Name} cannot wait for the cluster to rest: the cluster waits for it.");
        var idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ =>
        {
            Clock.OnNewWork();
            action?.Invoke(this);
            _periodicServices.OnIdleRequested();
            _idleWaiters.Add(idle);
            _isIdleRequested = true;
        });
        await (await Task.WhenAny(idle.Task, _ended.Task).ConfigureAwait(false)).ConfigureAwait(false);
    }

    public async Task<Reply?> SendAsync(int node, Command command, CancellationToken cancel)
    {
        var call = new ClientCall(node, command, UserWorkItem.Current);
        Post(_ => OnCall(call));
        var first = Task.WhenAny(call.Completion.Task, _ended.Task).WaitAsync(cancel);
        // A token runs its callbacks in reverse order. This one is registered after the wait's, or it could be disposed before it has run.
        using var registration = cancel.Register(() => Post(_ => _calls.Drop(call)));
        if (await first.ConfigureAwait(false) == call.Completion.Task)
            return await call.Completion.Task.ConfigureAwait(false);

        // Error: TEST_CLUSTER_STOPPED (client). The test cluster has stopped.
        // Remedy: See the message for the reason.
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
                while (Take(0) is { } action) action(this);
                RunNextStep();
            }
        }
        catch (Exception exception)
        {
            // Every waiting caller must receive the exception, whatever its type.
            _ended.SetException(Stopping.IsCancellationRequested ? new ObjectDisposedException(nameof(SwimTestCluster)) : exception);
            _runner.StopAll();
        }
    }

    /// <summary>Performs the most urgent next step. The order of the branches defines the priorities.</summary>
    private void RunNextStep()
    {
        if (_calls.HasReplies) DeliverReplies();
        else if (_calls.HasUnanswered) _calls.Step();
        else if (_runner.RemainingTimeout() is { } time) WaitForAction(time);
        else if (RemainingGrace() is { } remaining) WaitForAction(remaining);
        else if (_runner.HasNext) StartNextWorkItem();
        else if (!TryWork() && !_calls.TryRecheckPoll(isFromUserCode: false)
            && !Clock.TryFinishAwaited(_calls.Awaited, _periodicServices.NextTicks))
            BecomeIdle();
    }

    // A handler that waits for a workflow is resumed before any time is spent on work that may be stuck.
    private bool TryWork() =>
        _periodicServices.TryQueueDue() || Clock.TryContinueWork() || _calls.TryRecheckPoll(isFromUserCode: true)
            || _periodicServices.TryQueuePolls()
        || Clock.TryAdvance(_periodicServices.NextTicks) || Clock.TryFinishWork(_periodicServices.NextTicks);

    // The caller continues immediately on another thread, and must see the current state of the nodes.
    private void DeliverReplies()
    {
        _snapshots = Cluster.TakeSnapshots();
        _calls.DeliverReplies();
    }

    private void StartNextWorkItem()
    {
        _snapshots = Cluster.TakeSnapshots();
        _periodicServices.OnUserCodeRan(_runner.StartNext());
    }

    private void BecomeIdle()
    {
        _snapshots = Cluster.TakeSnapshots();
        Clock.OnIdle();
        foreach (var idle in _idleWaiters) idle.SetResult();
        _idleWaiters.Clear();
        _isIdleRequested = false;
        if (!WaitForAction(_handlerTimeout) && !Debugger.IsAttached) _calls.FailTestPolls();
    }

    private bool WaitForAction(TimeSpan time)
    {
        _snapshots = Cluster.TakeSnapshots();
        if (Take((int)Math.Min(Math.Ceiling(time.TotalMilliseconds), int.MaxValue)) is not { } action) return false;
        action(this);
        return true;
    }

    private Action<Driver>? Take(int waitMs)
    {
        var action = _inbox.Take(waitMs);
        Stopping.ThrowIfCancellationRequested();
        return action;
    }

    private TimeSpan? RemainingGrace() =>
        !_isIdleRequested && _graceFrom is { } from && NextCallGrace - Stopwatch.GetElapsedTime(from) is var remaining
            && remaining > TimeSpan.Zero
            ? remaining
            : null;

    private void OnCall(ClientCall call)
    {
        if (call.WorkItem is null && call.IsPoll) OnAwaited();
        if (call.WorkItem is null && !call.IsRead) OnNewWork();
        if (call.WorkItem is null) _periodicServices.OnUserCodeRan(null);
        _calls.Add(call);
    }

    private void OnAwaited()
    {
        _isIdleRequested = true;
        Clock.OnAwaited();
    }

    private void OnWoken(PeriodicService service)
    {
        _periodicServices.Wake(service);
        if (!_runner.HasRunning) OnNewWork();
    }

    private void OnNewWork()
    {
        _graceFrom = Stopwatch.GetTimestamp();
        Clock.OnNewWork();
    }
}
