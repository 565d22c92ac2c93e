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
internal sealed class HistoryWatch(ReplicaCore replica, NodeOptions options, HistoryLog log)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private long _lookTicks = long.MinValue;

    public DiskSpace Space { get; } = new(((long)options.CheckpointMib << 20) + (2L * options.SegmentBytes));

    public void Tend(Now now, long checkpointBytes)
    {
        if (now.Ticks < _lookTicks) return;
        _lookTicks = now.After(Period);
        var wasShort = Space.IsShort;
        Space.Look(now, DiskSpace.FreeBytesOf(options.DataDirectory), replica.History, checkpointBytes);
        if (Space.IsShort == wasShort) return;
        replica.OnDiskShort(Space.IsShort);
        if (Space.IsShort) log.DiskShort(Space.FreeBytes >> 20 ?? 0);
        else log.DiskHasRoom(Space.FreeBytes >> 20 ?? 0);
    }
}
