using Swim.Core.Contract;

namespace Swim.Core.Api;

/// <summary>The tasks of one pool that are ready or wait for their next attempt.</summary>
/// <param name="Tasks">Their number.</param>
/// <param name="OldestDueSeconds">The longest time for which one of them has been due, or 0 if none is due yet.</param>
/// <param name="IsForWorker">False for the pools of built-in tools.</param>
internal readonly record struct PoolBacklog(int Tasks, int OldestDueSeconds, bool IsForWorker);

/// <summary>
/// The result of one scan by <see cref="AttentionMonitor"/>. It doesn't change after the scan is complete, so any thread may read it.
/// </summary>
internal sealed class AttentionCounts
{
    /// <summary>The name under which pools beyond a limit are combined.</summary>
    public const string OtherPools = "other";

    // Pool names come from users, so their number is limited.
    private const int PoolsMax = 1_000;

    private readonly Dictionary<(Concerns Concerns, StuckReason Stuck), int> _runs = [];
    private readonly Dictionary<string, PoolBacklog> _pools = [];

    public IReadOnlyDictionary<string, PoolBacklog> Pools => _pools;

    /// <summary>Returns the number of runs with a concern. Failed runs are undercounted, because they are archived.</summary>
    public int CountOf(Concerns concern) => _runs.Where(entry => entry.Key.Concerns.HasFlag(concern)).Sum(static entry => entry.Value);

    /// <summary>Returns the number of runs that are stuck for this reason. Each stuck run has exactly one.</summary>
    public int CountOf(StuckReason reason) => _runs.Where(entry => entry.Key.Stuck == reason).Sum(static entry => entry.Value);

    public void Add(Concerns concerns, StuckReason stuck, int runs = 1)
    {
        if (concerns != Concerns.None) _runs[(concerns, stuck)] = _runs.GetValueOrDefault((concerns, stuck)) + runs;
    }

    public void AddWaiting(WaitingTasks tasks, long nowMs)
    {
        var pool = tasks.Need.Pool;
        if (!_pools.TryGetValue(pool, out var known) && _pools.Count >= PoolsMax) known = _pools.GetValueOrDefault(pool = OtherPools);
        var seconds = (int)Math.Clamp((nowMs - tasks.DueMs) / 1_000, known.OldestDueSeconds, int.MaxValue);
        _pools[pool] = new PoolBacklog(known.Tasks + tasks.Count, seconds, tasks.Need.IsForWorker);
    }
}
