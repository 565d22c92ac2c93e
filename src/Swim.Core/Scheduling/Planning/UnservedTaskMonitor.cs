using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Detects ready tasks that no worker can run, for example after a handler was renamed, and warns about them. The tasks don't fail, because
/// a suitable worker may still connect.
/// </summary>
internal sealed class UnservedTaskMonitor(TurnContext turn, SlotQueue queue, SlotOfferTable offers)
{
    /// <summary>The time before a missing worker is reported. It is long enough for a rollout or a restart of all workers.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(5);

    private const int NoticesMax = 20;
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    private Dictionary<TaskNeed, Outage> _outagesByNeed = [];
    private long _nextCheckTicks = long.MinValue;

    /// <summary>The number of tasks that need a worker which has been missing for at least <see cref="GracePeriod"/>.</summary>
    public int Count { get; private set; }

    /// <summary>A message that names one affected tool and the remedy, or null if there is none.</summary>
    public string? Report { get; private set; }

    /// <summary>Periodically compares the queued tasks with the connected workers, and sends the warnings that are due.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextCheckTicks || (queue.Count == 0 && _outagesByNeed.Count == 0)) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        var groups = offers.Directory.GroupsOn(node => !turn.Placement.IsDown(node)).ToList();

        // A line of the queue holds the tasks that can use the same slots.
        var unserved = queue.Lines.Where(line => line.Key.Need.IsForWorker && !groups.Exists(group => Serves(group, line.Key.Need)))
            .GroupBy(static line => line.Key.Need, static line => line.Count).Select(counts => (Need: counts.Key, Tasks: counts.Sum()))
            .ToList();
        _outagesByNeed = unserved.ToDictionary(
            static entry => entry.Need, entry => _outagesByNeed.GetValueOrDefault(entry.Need) ?? new(turn.Now.After(GracePeriod)));
        unserved.RemoveAll(entry => turn.Now.Ticks < _outagesByNeed[entry.Need].CountsFromTicks);
        Count = unserved.Sum(static entry => entry.Tasks);
        Report = unserved is [var (first, _), ..]
            ? $"Tasks of {first.Tool} have waited for over five minutes. {PoolWords.Missing(first, groups)} "
                + "Deploy their handler, or cancel their workflows."
            : null;
        foreach (var (need, tasks) in unserved.Where(entry => turn.Now.Ticks >= _outagesByNeed[entry.Need].NextNoticeTicks)
            .Take(NoticesMax))
        {
            _outagesByNeed[need].NextNoticeTicks = turn.Now.After(NoticePeriod);
            turn.Outbox.Notify(new TasksUnserved(need.Tool, tasks, PoolWords.Missing(need, groups)!));
        }
    }

    private static bool Serves(WorkerGroup group, TaskNeed need) => group.Slots > 0 && group.Meets(need);

    /// <summary>A period without a suitable worker. It is reported from <c>CountsFromTicks</c> on, when the grace period ends.</summary>
    private sealed record Outage(long CountsFromTicks)
    {
        public long NextNoticeTicks { get; set; } = CountsFromTicks;
    }
}
