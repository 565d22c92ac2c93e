namespace Swim.Core.Scheduling;

/// <summary>
/// Decides how many worker processes an elastic pool runs. The pool keeps as many as it needed at once within its idle timeout, and grows
/// when tasks are waiting. Time advances only with each call of <c>Tick</c>, so the time for which the node itself stalled doesn't count
/// toward the timeouts of its processes.
/// </summary>
internal sealed class PoolScaler(PoolSettings pool)
{
    /// <summary>The time between two calls of <see cref="Tick"/>.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time between SIGTERM and SIGKILL. It is longer than a .NET worker takes to drain, and shorter than Docker gives the node.
    /// </summary>
    public static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(9);

    // A backlog that lasts fewer ticks would be gone before a new process has started.
    private const int BacklogTicksMin = 3;

    private readonly SortedDictionary<int, PoolProcess> _processes = [];

    // The index is a number of processes, and the value is the time until which that many are kept.
    private readonly TimeSpan[] _keptUntil = new TimeSpan[pool.Max + 1];
    private readonly RestartPause _restartPause = new();
    private TimeSpan _now;
    private TimeSpan _nextStart;
    private int _backlogTicks;
    private int _lastNumber;

    private IEnumerable<PoolProcess> ActiveProcesses => _processes.Values.Where(static process => process.StopReason is null);

    /// <summary>
    /// Advances the time by one period, and returns the actions that the host must perform. Process numbers are never reused.
    /// </summary>
    /// <param name="loadOf">Returns the health and load of the process with the given number.</param>
    /// <param name="takesTasks">False while the node is drained or hasn't joined a cluster. The pool then shrinks to zero.</param>
    public IReadOnlyList<(int Process, ProcessAction Action)> Tick(Func<int, WorkerLoad> loadOf, bool takesTasks)
    {
        _now += Period;
        foreach (var (number, process) in _processes) process.Observe(_now, loadOf(number));
        _keptUntil[Math.Min(NeededCount(), pool.Max)] = _now + pool.IdleTimeout;
        var size = takesTasks ? Math.Max(pool.Min, Array.FindLastIndex(_keptUntil, until => until > _now)) : 0;
        ShrinkTo(size);
        return [.. StopActions(), .. GrowTo(size)];
    }

    /// <summary>Records that a process has exited or could not be started, and returns the reason.</summary>
    public ExitReason OnExit(int number)
    {
        var process = _processes[number];
        _processes.Remove(number);
        // Processes that fail together lengthen the restart delay only once.
        if (process.StopReason != ExitReason.Idle && _now >= _nextStart) _nextStart = _now + _restartPause.Next(process.HasConnected);
        return process.StopReason ?? ExitReason.Crashed;
    }

    // The pool at most doubles in one step, because the tasks may be short, and other nodes see the same backlog.
    private int NeededCount()
    {
        // `IsHeard` is true while the worker answers pings.
        var loads = ActiveProcesses.Select(static process => process.Load).Where(static load => load.IsHeard).ToList();
        var backlog = loads.Select(static load => load.Backlog).DefaultIfEmpty().Max();
        _backlogTicks = backlog > 0 && loads.Count == ActiveProcesses.Count() ? Math.Min(_backlogTicks + 1, BacklogTicksMin) : 0;
        var extra = _backlogTicks == BacklogTicksMin ? Math.Min(backlog, loads.Count) : 0;
        return (int)Math.Ceiling(Math.Round(loads.Sum(static load => load.Usage) + extra, 6));
    }

    // A process that is still starting doesn't count, so it never displaces a connected one.
    private void ShrinkTo(int size)
    {
        var busiestFirst = ActiveProcesses.Where(process => size == 0 || process.Load.IsHeard)
            .OrderByDescending(static process => process.Load.Usage);
        foreach (var process in busiestFirst.Skip(size)) process.Dismiss();
    }

    private IEnumerable<(int, ProcessAction)> StopActions()
    {
        foreach (var (number, process) in _processes)
        {
            if (process.NextAction(_now) is { } action) yield return (number, action);
        }
    }

    private IEnumerable<(int, ProcessAction)> GrowTo(int size)
    {
        while (_now >= _nextStart && _processes.Count < pool.Max && ActiveProcesses.Count() < size)
        {
            _processes[++_lastNumber] = new PoolProcess(_now, pool.StartTimeout);
            yield return (_lastNumber, ProcessAction.Start);
        }
    }
}
