using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Checks the free disk space once a second, and tells the core when history files have nearly filled the disk, so that it rejects new
/// workflows. Only the state loop uses this class.
/// </summary>
internal sealed class DiskSpaceMonitor(ReplicaCore replica, NodeOptions options, HistoryLog log)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private long _nextCheckTicks = long.MinValue;

    public DiskSpace Space { get; } = new(((long)options.CheckpointMib << 20) + (2L * options.SegmentBytes));

    public void OnTick(Now now, long checkpointBytes)
    {
        if (now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = now.After(Period);
        var wasLow = Space.IsLow;
        Space.Update(now, DiskSpace.FreeBytesOf(options.DataDirectory), replica.History, checkpointBytes);
        if (Space.IsLow == wasLow) return;
        replica.OnDiskShort(Space.IsLow);
        if (Space.IsLow) log.DiskShort(Space.FreeBytes >> 20 ?? 0);
        else log.DiskHasRoom(Space.FreeBytes >> 20 ?? 0);
    }
}
