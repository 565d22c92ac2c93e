using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>Counts the ready tasks that wait for a worker's slot, by pool. They are the tasks that more workers would start.</summary>
internal static class PoolQueueLengths
{
    /// <summary>The maximum number of tasks that one count checks individually. Any others count as waiting.</summary>
    private const int CheckedMax = 10_000;

    public static Dictionary<string, int> Of(SlotQueue queue, CellStore store, DemotedWork demoted)
    {
        var pools = store.System.Pause.Pools;
        var paused = pools.Active.Where(static pause => pause.IsPaused).Select(static pause => pause.Name).ToHashSet();
        var (counts, checksLeft) = (new Dictionary<string, int>(), CheckedMax);
        foreach (var line in queue.Lines.Where(static line => line.Key.Need.IsForWorker))
        {
            var (pool, count) = (line.Key.Need.Pool, line.Count);

            // A task that was queued before its pool was paused leaves the queue only when it gets a slot. A line has tasks of all
            // namespaces, and a pause applies to one. The same goes for a task that a demoted node has left to the others.
            if (demoted.IsActive || paused.Contains(pool) || paused.Contains(line.Key.Need.Tool))
            {
                count -= line.Lanes.SelectMany(static lane => lane.Entries).Take(checksLeft).Count(entry => IsInactive(entry.Item));
                checksLeft = Math.Max(0, checksLeft - line.Count);
            }

            counts[pool] = counts.GetValueOrDefault(pool) + count;
        }

        return counts;

        bool IsInactive(TaskRef task) => store.Find(task.Workflow) is { Definition: { } definition } cells
            && (demoted.IsLeftToOthers(cells) || pools.PauseOf(cells, definition.Tasks[task.Task]) is not null);
    }
}
