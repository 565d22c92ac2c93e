using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Runs the operations on history files (archives of finished workflows) for one simulated process. An operation runs after a delay, and
/// its result arrives after another, so that other changes can overtake it at both points. If the scenario asks for it, some operations are
/// slow and some fail.
/// </summary>
internal sealed class HistoryHost(int node, ProcessLife life, SimWorld world, SimDisk disk, ArchiveCopies copies, Prng prng)
{
    private const int CacheBytes = 2 << 10;
    private static readonly TimeSpan NormalDelayMax = TimeSpan.FromMilliseconds(2), SlowDelayMax = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan SlowReadThreshold = TimeSpan.FromMilliseconds(100);

    private readonly HistoryDisk _files = new(disk, CacheBytes);

    // For each lane (an independent queue of operations), the time at which its last operation completes. A lane runs one operation at a
    // time.
    private readonly long[] _laneFreeAtTicks = new long[Enum.GetValues<HistoryLane>().Length];

    // The write that has been started but hasn't run yet, or null.
    private WriteFileJob? _writing;

    public required Action<HistoryDone> OnDone { get; init; }

    public void Start(HistoryJob job)
    {
        if (job is WriteFileJob write) _writing = write;
        var runTicks = Math.Max(_laneFreeAtTicks[(int)job.Lane], world.Timeline.Ticks) + Delay();
        var doneTicks = _laneFreeAtTicks[(int)job.Lane] = runTicks + Delay();
        var (now, doneAt) = (new TimeSpan(world.Timeline.Ticks), new TimeSpan(doneTicks));
        if (world.HasFlakyHistory && job is ReadArchiveEntries && doneAt - now > SlowReadThreshold)
            world.SlowHistoryReads.Add((now, doneAt));
        At(runTicks, () =>
        {
            var done = Run(job);
            At(Math.Max(doneTicks, world.Timeline.Ticks), () => OnDone(done));
        });
    }

    /// <summary>Simulates a power failure in the middle of the file that is being written, if there is one.</summary>
    public void CutPower()
    {
        if (_writing is null) return;
        disk.FailPowerAfter(prng.Next(12));
        try
        {
            _writing.Run(_files);
        }
        catch (PowerFailedException)
        {
            // This is the intended failure. Part of the file may have reached the disk.
        }
    }

    private long Delay() => prng.Between(TimeSpan.Zero, world.HasFlakyHistory && prng.Chance(100) ? SlowDelayMax : NormalDelayMax).Ticks;

    private void At(long ticks, Action action) => world.Timeline.At(ticks, new SimEvent(EventKind.History, node, life, default, action));

    private HistoryDone Run(HistoryJob job)
    {
        if (job is WriteFileJob write)
        {
            _writing = null;
            if (world.Archiving is not null) copies.Add(write);
        }

        if (job is ReadArchiveEntries && world.FailingArchiveReads > 0)
        {
            world.FailingArchiveReads--;
            return job.Fail("the read has failed.");
        }

        return world.HasFlakyHistory && prng.Chance(20) ? job.Fail("the medium has failed.") : job.Run(_files);
    }
}
