using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;
using static Swim.Core.Tests.Storage.LogHarness;

namespace Swim.Core.Tests.Storage;

/// <summary>The format version that keeps a release from opening the log of a higher language level.</summary>
public sealed class LogLevelTests
{
    private static readonly CellLogOptions Next = Small with { Level = ClusterVersion.Trial };

    [Fact]
    public void Level_6_keeps_the_format_of_earlier_releases() =>
        Assert.Equal([2U], VersionsOf(Raised(level: 6, before: 2, after: 2)));

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void The_first_record_of_a_higher_level_starts_a_segment_that_this_release_refuses(int before)
    {
        var disk = Raised(ClusterVersion.Trial, before, after: 1);
        var files = disk.List().ToDictionary(static name => name, name => disk[name].ToArray());

        var error = Assert.Throws<LogFormatException>(() => Recover(disk, out _, Small with { AcceptsDamage = true }));

        Assert.Equal(Segment.NameOf(before + 1), error.File);
        Assert.Contains("A newer release has written it", error.Message, StringComparison.Ordinal);
        Assert.Contains(LogInspection.Of(disk).Faults, fault => fault.RefusesStart && fault.Message == error.Message);
        Assert.Equal(files.Keys, disk.List());
        Assert.All(files, file => Assert.Equal(file.Value, disk[file.Key]));
        Assert.Equal(Records(1, before + 1), Recover(disk, out _, Next));
    }

    [Fact]
    public void Segments_after_a_restart_keep_the_version()
    {
        var disk = Raised(ClusterVersion.Trial, before: 0, after: 1);
        using (var log = Open(disk, out _, out _, Next))
        {
            foreach (var record in Records(2, 40)) log.Append(record);
            log.Flush();
        }

        Assert.True(VersionsOf(disk).Count > 2);
        Assert.All(VersionsOf(disk), static version => Assert.Equal(SegmentHeader.VersionOf(ClusterVersion.Trial), version));
    }

    [Fact]
    public void A_damaged_header_loses_no_record_of_a_higher_level()
    {
        var disk = Raised(ClusterVersion.Trial, before: 0, after: 3);
        var bytes = disk[FirstFile];
        bytes[8] ^= 1;
        disk[FirstFile] = bytes;
        Assert.Equal(Records(1, 3), Recover(disk, out _, Next with { AcceptsDamage = true }));
    }

    private static MemoryDisk Raised(int level, int before, int after)
    {
        var disk = new MemoryDisk();
        using var log = Open(disk, out _, out _, Next);
        foreach (var record in Records(1, before)) log.Append(record);
        log.RequireLevel(level);
        foreach (var record in Records(before + 1, before + after)) log.Append(record);
        log.Flush();
        return disk.Copy();
    }

    private static List<uint> VersionsOf(MemoryDisk disk) =>
        Segment.ListFirstPositions(disk).ConvertAll(first => BitConverter.ToUInt32(disk[Segment.NameOf(first)], 8));
}
