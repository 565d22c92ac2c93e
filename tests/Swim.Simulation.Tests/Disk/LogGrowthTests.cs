using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Xunit;

namespace Swim.Simulation.Tests.Disk;

/// <summary>A log whose files begin small.</summary>
public sealed class LogGrowthTests
{
    private static readonly CellLogOptions _even = new() { Owner = new NodeId(3), SegmentBytes = 4_000 };
    private static readonly CellLogOptions _growing = _even with { FirstSegmentBytes = 512 };

    [Fact]
    public void Files_double_up_to_the_full_size_also_across_restarts()
    {
        var disk = new SimDisk();
        while (Sizes(disk).Count < 5) AppendOne(disk, _growing);
        Assert.Equal([512, 1_024, 2_048, 4_000, 4_000], Sizes(disk));
    }

    [Fact]
    public void A_log_with_files_of_the_full_size_keeps_that_size()
    {
        var disk = new SimDisk();
        AppendOne(disk, _even);
        while (Sizes(disk).Count < 2) AppendOne(disk, _growing);
        Assert.Equal([4_000, 4_000], Sizes(disk));
    }

    [Fact]
    public void The_larger_file_is_ready_before_it_is_needed()
    {
        var disk = new SimDisk();
        using var log = Open(disk, new CellLogOptions { FirstSegmentBytes = 2 << 20 });
        while (log.Bytes < 2_000_000) Append(log, 50_000);
        Assert.Equal(4 << 20, SizeOf(disk, Segment.TemporaryName));
    }

    [Fact]
    public void Without_room_for_the_larger_file_the_small_one_is_used_up_and_the_log_goes_on_later()
    {
        var disk = new SimDisk();
        using var log = Open(disk, _growing);
        disk.Fill(600);
        Assert.Throws<DiskFullException>(() => AppendUpTo(log, 100));
        Assert.InRange(log.Bytes, 400, 512);
        disk.Fill(1 << 20);
        AppendUpTo(log, 100);
        log.Dispose();
        using var again = Open(disk, _growing);
        Assert.Equal(100, again.Position);
    }

    [Fact]
    public void A_power_failure_at_any_step_of_the_growth_loses_nothing_durable()
    {
        for (var steps = 0; steps < 200; steps++)
        {
            var disk = new SimDisk();
            var log = Open(disk, _growing);
            disk.FailPowerAfter(steps);
            Assert.Throws<PowerFailedException>(() => AppendUpTo(log, 1_000));
            log.Dispose();
            disk.Crash(new Prng((ulong)steps));
            using var again = Open(disk, _growing);
            Assert.InRange(again.Position, log.DurablePosition, log.Position);
            AppendUpTo(again, 100);
        }
    }

    private static CellLog Open(SimDisk disk, CellLogOptions options) =>
        CellLog.Open(disk, options, LogReceiver.WithoutCheckpoint(static _ => { }), out _);

    private static void AppendOne(SimDisk disk, CellLogOptions options)
    {
        using var log = Open(disk, options);
        AppendUpTo(log, log.Position + 1);
    }

    private static void AppendUpTo(CellLog log, long position)
    {
        while (log.Position < position) Append(log, 60);
    }

    private static void Append(CellLog log, int bytes)
    {
        log.Append(new byte[bytes]);
        log.Flush();
        log.Prepare();
    }

    private static List<long> Sizes(SimDisk disk) =>
        Segment.ListFirstPositions(disk).ConvertAll(first => SizeOf(disk, Segment.NameOf(first)));

    private static long SizeOf(SimDisk disk, string name)
    {
        using var file = disk.Open(name);
        return file.Length;
    }
}
