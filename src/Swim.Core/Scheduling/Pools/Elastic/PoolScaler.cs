using Swim.Core.Pools.Files;

namespace Swim.Core.Pools.Elastic;

/// <summary>
/// Decides which processes an elastic pool has: as many as it needed at once within its idle timeout. It counts time in ticks, so a node
/// that stood still blames no process for that.
/// </summary>
public sealed class PoolScaler(PoolSettings pool)
{
    /// <summary>The time between two calls of <see cref="Tick"/>.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>From SIGTERM to SIGKILL. More than a .NET worker takes to drain, and less than Docker gives the node.</summary>
    public static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(9);

    // A shorter backlog is gone before a process has started.
    private const int BacklogTicksMin = 3;

    private readonly SortedDictionary<int, PoolProcess> _processes = [];

    // By number of processes: until when so many are kept.
    private readonly TimeSpan[] _keptUntil = new TimeSpan[pool.Max + 1];
    private readonly RestartPause _pause = new();
    private TimeSpan _now;
    private TimeSpan _nextStart;
    private int _backlogTicks;
    private int _lastNumber;

    private IEnumerable<PoolProcess> Wanted => _processes.Values.Where(static process => process.Verdict is null);

    /// <summary>What to do now, with which process. Numbers are never used again.</summary>
    /// <param name="loadOf">How each process is doing.</param>
    /// <param name="takesTasks">False while the node is drained, or has not joined: the pool is then empty.</param>
    public IReadOnlyList<(int Process, ProcessAction Action)> Tick(Func<int, WorkerLoad> loadOf, bool takesTasks)
    {
        _now += Period;
        foreach (var (number, process) in _processes) process.Observe(_now, loadOf(number));
        _keptUntil[Math.Min(Needed(), pool.Max)] = _now + pool.IdleTimeout;
        var size = takesTasks ? Math.Max(pool.Min, Array.FindLastIndex(_keptUntil, until => until > _now)) : 0;
        ShrinkTo(size);
        return [.. Stops(), .. GrowTo(size)];
    }

    /// <summary>A process has ended, or could not be started.</summary>
    public ExitReason OnExit(int number)
    {
        var process = _processes[number];
        _processes.Remove(number);
        // Those that fail together count once.
        if (process.Verdict != ExitReason.Idle && _now >= _nextStart) _nextStart = _now + _pause.Next(process.HasConnected);
        return process.Verdict ?? ExitReason.Crashed;
    }

    // It doubles at most: the tasks may be short, and other nodes see the same backlog.
    private int Needed()
    {
        var loads = Wanted.Select(static process => process.Load).Where(static load => load.IsHeard).ToList();
        var backlog = loads.Select(static load => load.Backlog).DefaultIfEmpty().Max();
        _backlogTicks = backlog > 0 && loads.Count == Wanted.Count() ? Math.Min(_backlogTicks + 1, BacklogTicksMin) : 0;
        var more = _backlogTicks == BacklogTicksMin ? Math.Min(backlog, loads.Count) : 0;
        return (int)Math.Ceiling(Math.Round(loads.Sum(static load => load.Usage) + more, 6));
    }

    // One that is still starting takes nobody's place.
    private void ShrinkTo(int size)
    {
        var busiestFirst = Wanted.Where(process => size == 0 || process.Load.IsHeard).OrderByDescending(static one => one.Load.Usage);
        foreach (var process in busiestFirst.Skip(size)) process.Dismiss();
    }

    private IEnumerable<(int, ProcessAction)> Stops()
    {
        foreach (var (number, process) in _processes)
        {
            if (process.NextAction(_now) is { } action) yield return (number, action);
        }
    }

    private IEnumerable<(int, ProcessAction)> GrowTo(int size)
    {
        while (_now >= _nextStart && _processes.Count < pool.Max && Wanted.Count() < size)
        {
            _processes[++_lastNumber] = new PoolProcess(_now, pool.StartTimeout);
            yield return (_lastNumber, ProcessAction.Start);
        }
    }
}
