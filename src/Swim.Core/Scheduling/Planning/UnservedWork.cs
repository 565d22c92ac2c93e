using Swim.Core.Contract;
using Swim.Core.Planning.Credits;
using Swim.Core.Pools;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>
/// Detects ready tasks that no worker can run, for example after a handler was renamed, and warns about them. The tasks don't fail, because
/// a suitable worker may still connect.
/// </summary>
internal sealed class UnservedWork(ReplicaCall call, SlotQueue queue, Offers offers)
{
    /// <summary>The time before a missing worker is reported. It is long enough for a rollout or a restart of all workers.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private const int NoticesMax = 20;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromHours(1);

    private Dictionary<TaskNeed, Lack> _lacks = [];
    private long _lookTicks = long.MinValue;

    /// <summary>The number of tasks that need a worker which has been missing for at least <see cref="Patience"/>.</summary>
    public int Count { get; private set; }

    /// <summary>A message that names one affected tool and the remedy, or null if there is none.</summary>
    public string? Report { get; private set; }

    /// <summary>Periodically compares the queued tasks with the connected workers, and sends the warnings that are due.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _lookTicks || (queue.Count == 0 && _lacks.Count == 0)) return;
        _lookTicks = call.Now.After(LookPeriod);
        var groups = offers.Directory.GroupsOn(node => !call.Placement.IsDown(node)).ToList();
        var unserved = queue.Lines.Where(line => line.Key.Need.IsForWorker && !groups.Exists(group => Serves(group, line.Key.Need)))
            .GroupBy(static line => line.Key.Need, static line => line.Count).Select(same => (Need: same.Key, Tasks: same.Sum())).ToList();
        _lacks = unserved.ToDictionary(static one => one.Need, one => _lacks.GetValueOrDefault(one.Need) ?? new(call.Now.After(Patience)));
        unserved.RemoveAll(one => call.Now.Ticks < _lacks[one.Need].CountsFromTicks);
        Count = unserved.Sum(static one => one.Tasks);
        Report = unserved is [var (first, _), ..]
            ? $"Tasks of {first.Tool} have waited for over five minutes. {PoolWords.Missing(first, groups)} "
                + "Deploy their handler, or cancel their workflows."
            : null;
        foreach (var (need, tasks) in unserved.Where(one => call.Now.Ticks >= _lacks[one.Need].NoticeTicks).Take(NoticesMax))
        {
            _lacks[need].NoticeTicks = call.Now.After(NoticePeriod);
            call.Outbox.Notify(new TasksUnserved(need.Tool, tasks, PoolWords.Missing(need, groups)!));
        }
    }

    private static bool Serves(WorkerGroup group, TaskNeed need) => group.Slots > 0 && group.Meets(need);

    private sealed record Lack(long CountsFromTicks)
    {
        public long NoticeTicks { get; set; } = CountsFromTicks;
    }
}
