using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Swim.Testing.Engine;

/// <summary>
/// Runs the application's code for a test cluster, one work item at a time, so that a seed reproduces the order. The code runs on real
/// threads while virtual time is stopped. A work item that waits for a workflow lets the next one start.
/// </summary>
internal sealed class UserCodeRunner(Action<Action<Driver>> post, TimeSpan timeout)
{
    private readonly Queue<UserWorkItem> _waiting = new();
    private readonly List<UserWorkItem> _running = [];
    private readonly Mailbox<UserWorkItem> _starting = new();
    private Thread? _thread;

    public bool HasNext => _waiting.Count > 0;

    public bool HasRunning => _running.Count > 0;

    public void Add(UserWorkItem workItem) => _waiting.Enqueue(workItem);

    public UserWorkItem StartNext()
    {
        var workItem = _waiting.Dequeue();
        _running.Add(workItem);
        workItem.ResetTimeout();
        // Another work item may be blocking the dedicated thread while it waits for a workflow.
        if (_running.Count > 1) _ = Task.Run(() => Run(workItem));
        else StartOnDedicatedThread(workItem);
        return workItem;
    }

    /// <summary>Returns how much longer the active work item may run, or null if none is active.</summary>
    /// <exception cref="TimeoutException">The work item has exceeded the timeout.</exception>
    public TimeSpan? RemainingTimeout()
    {
        if (_running.Find(static workItem => workItem.PendingPolls == 0) is not { } active) return null;
        if (Debugger.IsAttached) return timeout;
        var remaining = timeout - Stopwatch.GetElapsedTime(active.ActiveSince);
        return remaining > TimeSpan.Zero ? remaining : throw new TimeoutException(
            $"{active.Name} has not returned within {timeout.TotalSeconds} s of real time. A test cluster runs one handler at a time, "
            + "and its clock stands still meanwhile: a handler cannot wait for another handler, for the test, or for virtual time.");
    }

    public void StopAll()
    {
        _starting.Close();
        _running.ForEach(static workItem => workItem.Stop());
    }

    // A dedicated thread is used because pool threads would spin after each work item.
    private void StartOnDedicatedThread(UserWorkItem workItem)
    {
        _starting.Add(workItem);
        if (_thread is not null) return;
        _thread = new Thread(RunAll) { IsBackground = true, Name = "Swim test handlers" };
        _thread.UnsafeStart();
    }

    private void RunAll()
    {
        while (_starting.Take(Timeout.Infinite) is { } workItem) Run(workItem);
    }

    private void Run(UserWorkItem workItem) => _ = workItem.RunAsync().ContinueWith(
        run => post(_ => End(workItem, run)), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    private void End(UserWorkItem workItem, Task<Action> run)
    {
        _running.Remove(workItem);
        run.GetAwaiter().GetResult()();
    }
}

/// <summary>
/// One piece of the application's code that a test cluster runs: an attempt of a handler, or a round of a background service.
/// </summary>
/// <param name="name">The name to use in error messages.</param>
/// <param name="run">Runs the code. The action that it returns is then run on the driver's thread.</param>
[SuppressMessage("Design", "CA1001", Justification = "A stop may come while it ends, and the source holds no timer.")]
internal sealed class UserWorkItem(string name, Func<CancellationToken, Task<Action>> run)
{
    private static readonly AsyncLocal<UserWorkItem?> CurrentItem = new();

    private readonly CancellationTokenSource _stop = new();
    private volatile bool _hasEnded;

    /// <summary>The work item whose code is calling. It is null for the test's own code, and for work that outlives its handler.</summary>
    public static UserWorkItem? Current => CurrentItem.Value is { _hasEnded: false } workItem ? workItem : null;

    public string Name => name;

    /// <summary>
    /// The number of the work item's calls that are waiting for a workflow. While it is positive, other work items may run.
    /// </summary>
    public int PendingPolls { get; set => (field, ActiveSince) = (value, Stopwatch.GetTimestamp()); }

    /// <summary>The <c>Stopwatch</c> timestamp since which the work item has run without waiting for the cluster.</summary>
    public long ActiveSince { get; private set; }

    /// <summary>Called before the work item waits for a workflow.</summary>
    public Action? OnWaiting { get; init; }

    public void Stop() => _ = _stop.CancelAsync();

    /// <summary>Restarts the work item's timeout.</summary>
    public void ResetTimeout() => ActiveSince = Stopwatch.GetTimestamp();

    public async Task<Action> RunAsync()
    {
        CurrentItem.Value = this;
        try
        {
            return await run(_stop.Token).ConfigureAwait(false);
        }
        finally
        {
            _hasEnded = true;
        }
    }
}
