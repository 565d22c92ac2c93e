using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Simulation;

namespace Swim.Testing.Engine;

/// <summary>
/// Moves virtual time: event by event while something is under way, and in jumps between deadlines. Each method that begins with Try does
/// a little, and gives false when it has no more to do.
/// </summary>
internal sealed class Pace : IObserver
{
    // A write leads to the next within this time, if it leads to any.
    private static readonly TimeSpan AfterWrite = TimeSpan.FromMilliseconds(300);

    // A planner looks at its deadlines twice within it.
    private static readonly TimeSpan AfterDeadline = TimeSpan.FromMilliseconds(200);

    // Longer than any lease, and than the wait for the node of an 'at_most_once' task.
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan WorkMax = TimeSpan.FromMinutes(10);

    private readonly SimCluster _cluster;
    private readonly TimeJumps _jumps;
    private readonly Action<long> _onMoved;

    // Nodes wake so long before a deadline. Several need 10 s until they trust their limits again.
    private readonly TimeSpan _lead;

    private long _runUntil;
    private long _activeAt;
    private long _workUntil;
    private long _target;

    public Pace(SimCluster cluster, TimeJumps jumps, Action<long> onMoved)
    {
        (_cluster, _jumps, _onMoved) = (cluster, jumps, onMoved);
        _lead = TimeSpan.FromSeconds(cluster.Nodes.Count > 1 ? 15 : 1);
        cluster.World.Observers.Add(this);
    }

    public long Ticks => _cluster.Timeline.Ticks;

    /// <summary>Rises whenever a workflow may have changed on some node.</summary>
    public long Changes { get; private set; }

    public bool IsAdvancing => Ticks < _target;

    /// <summary>The test has given the cluster something to do.</summary>
    public void OnNewWork() => _workUntil = Ticks + WorkMax.Ticks;

    public void Advance(TimeSpan time)
    {
        _target = Ticks + time.Ticks;
        _workUntil = _target + WorkMax.Ticks;
    }

    /// <summary>Something is under way that shows within this time.</summary>
    public void KeepRunning(TimeSpan time)
    {
        _runUntil = Math.Max(_runUntil, Ticks + time.Ticks);
        _activeAt = Ticks;
        Changes++;
    }

    public void OnWriting(int node, Cell cell, Now now) => KeepRunning(AfterWrite);

    public void OnAppended(int node, ReadOnlyMemory<byte> record) => Changes++;

    /// <summary>Lets the next events happen.</summary>
    public void Step() => RunUntil(Math.Min(_cluster.Timeline.NextTicks, Ticks + AfterDeadline.Ticks));

    public void RunUntil(long ticks)
    {
        _cluster.Timeline.RunUntil(ticks);
        _onMoved(Ticks);
    }

    /// <summary>Goes on with what is under way.</summary>
    public bool TryRunOn()
    {
        if (Ticks >= Math.Min(_runUntil, _workUntil)) return false;
        RunUntil(Math.Min(_cluster.Timeline.NextTicks, _runUntil));
        return true;
    }

    /// <summary>Goes towards the time that the test has asked for.</summary>
    public bool TryAdvance(long choreTicks)
    {
        if (IsAdvancing) JumpToNext(Math.Min(_target, choreTicks));
        return IsAdvancing || Ticks < Math.Min(_runUntil, _workUntil);
    }

    /// <summary>Waits for open tasks unless they are stuck, and for retries that come soon.</summary>
    public bool TryFinishWork(long choreTicks)
    {
        var left = new TimeSpan(_workUntil - Ticks);
        var stuckAt = _activeAt + StuckAfter.Ticks;
        if (left <= TimeSpan.Zero) return false;
        if (Ticks < stuckAt && _jumps.HasOpenTasks) _runUntil = Ticks + AfterDeadline.Ticks;
        else if (_jumps.HasRetryWithin(left)) JumpToNext(Math.Min(_workUntil, choreTicks));
        else return false;
        return true;
    }

    // Nobody knows when an open task goes on: it may wait for a rate. So it is looked at ever less often, and is at most a tenth late.
    private void JumpToNext(long limit)
    {
        var deadline = Ticks + _jumps.UntilDeadline?.Ticks ?? long.MaxValue;
        if (_jumps.HasOpenTasks) deadline = Math.Min(deadline, Ticks + ((Ticks - _activeAt) / 10));
        var next = Math.Max(Ticks, Math.Min(deadline, limit));
        if (next - Ticks > 2 * _lead.Ticks) _jumps.Skip(new TimeSpan(next - Ticks) - _lead);
        _runUntil = next + (deadline <= limit ? AfterDeadline.Ticks : 0);
        _onMoved(Ticks);
    }
}
