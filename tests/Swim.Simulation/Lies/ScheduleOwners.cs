using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Time;

namespace Swim.Simulation.Lies;

/// <summary>People who keep schedules in the buckets that are lied about, and delete them once the lies are over.</summary>
internal sealed class ScheduleOwners(Simulator cluster, int buckets, TimeSpan silentFrom)
{
    private const int Count = 2;
    private const int Requests = 6;
    private static readonly TimeSpan First = TimeSpan.FromSeconds(5);

    private readonly Prng _prng = cluster.Draw("owners of schedules");

    public void Start()
    {
        var schedules = Enumerable.Range(0, int.MaxValue).Select(static number => new ScheduleCommand("default", $"s{number}", default));
        foreach (var schedule in schedules.Where(one => Buckets.BucketOf(one.Id.Place) < buckets).Take(Count))
        {
            Ask(First, () => Saving(schedule));
            for (var left = Requests; left > 0; left--) Ask(_prng.Between(First, silentFrom), () => Using(schedule));
            // A false backfill may be as long as a true one, and would never end. Some node that is asked is up.
            for (var left = Requests; left > 0; left--)
                Ask(silentFrom + (left * First), () => schedule with { Action = ScheduleAction.Delete });
        }
    }

    private ScheduleCommand Saving(ScheduleCommand schedule) => schedule with
    {
        Action = ScheduleAction.Replace,
        Timing = new ScheduleTiming("@every 2s", Overlap: (OverlapPolicy)_prng.Next(3), CatchUp: (CatchUpPolicy)_prng.Next(3)),
        Definition = """{"tasks":[{"arguments":{"ms":700},"id":"t","tool":"builtin:delay"}]}"""u8.ToArray(),
    };

    private Command Using(ScheduleCommand schedule) => _prng.Next(4) switch
    {
        0 => schedule with { Action = ScheduleAction.Trigger, RequestId = $"{_prng.NextUInt64()}", CountsForOverlap = true },
        1 => schedule with { Action = ScheduleAction.Backfill, Range = new TickRange(cluster.TrueMs - 5_000, cluster.TrueMs) },
        2 => new ListSchedulesCommand(schedule.Namespace, ListPlace.Start, 10, BucketSet.All()),
        _ => Saving(schedule),
    };

    private void Ask(TimeSpan at, Func<Command> command) => cluster.Post(EventKind.Client, -1, at, () =>
    {
        if (_prng.Pick(cluster.Nodes) is { Serves: true } node) node.Ask(command(), static _ => { });
    });
}
