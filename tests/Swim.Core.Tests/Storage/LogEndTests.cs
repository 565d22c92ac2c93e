using Swim.Core.State;
using Xunit;
using static Swim.Core.Tests.Storage.LogHarness;

namespace Swim.Core.Tests.Storage;

/// <summary>A log whose end is lost is not taken for a shorter one.</summary>
public sealed class LogEndTests
{
    private static readonly CellLogOptions _oneFile = Small with { SegmentBytes = 4096 };
    private static readonly CellLogOptions _accepting = Small with { AcceptsDamage = true };

    [Fact]
    public void A_cut_is_damage_wherever_it_may_have_taken_a_record()
    {
        var whole = Written(_oneFile, 1, 2, 3, 4, 5);
        for (var length = 0; length < OffsetOf(6) + 10; length++)
        {
            var disk = whole.Copy();
            disk[FirstFile] = disk[FirstFile][..length];
            if (length > OffsetOf(6))
            {
                Assert.Empty(LogInspection.Of(disk).Faults);
                Assert.Equal(Records(1, 5), Recover(disk, out _));
                continue;
            }

            var kept = Enumerable.Range(1, 5).Count(ordinal => OffsetOf(ordinal + 1) <= length);
            AssertIsTold(disk, $"the file is cut, and has {length} of its 4096 bytes", kept);
        }
    }

    [Fact]
    public void A_missing_log_is_damage()
    {
        var disk = Written(_oneFile, 5);
        disk.Delete(FirstFile);
        AssertIsTold(disk, "the log is missing", 0);
    }

    [Fact]
    public void A_missing_newest_file_is_damage()
    {
        var disk = Written(Small, 30).Copy();
        var newest = Segment.ListFirstPositions(disk)[^1];
        disk.Delete(Segment.NameOf(newest));
        AssertIsTold(disk, $"the next file, {Segment.NameOf(newest)}, is missing", (int)newest - 1);
    }

    [Fact]
    public void After_an_orderly_stop_a_flipped_byte_in_the_last_record_is_damage()
    {
        var disk = Written(_oneFile, 4);
        using (var log = Open(disk, out _, out _))
        {
            log.Append(Record(5));
            log.Flush();
            log.RecordEnd();
        }

        var bytes = disk[FirstFile];
        bytes[OffsetOf(6) - 1] ^= 1;
        disk[FirstFile] = bytes;
        AssertIsTold(disk, "record 5 is damaged", 4);
    }

    [Fact]
    public void A_record_of_the_end_that_is_old_damaged_or_missing_is_no_damage()
    {
        var whole = Written(Small, 30);
        foreach (var end in (byte[]?[])[Written(Small, 1)[LogEnd.FileName], [.. whole[LogEnd.FileName].Select(static one => (byte)~one)], [], null])
        {
            var disk = whole.Copy();
            if (end is null) disk.Delete(LogEnd.FileName);
            else disk[LogEnd.FileName] = end;
            Assert.Empty(LogInspection.Of(disk).Faults);
            Assert.Equal(Records(1, 30), Recover(disk, out _));
            Assert.Equal(30, LogEnd.TryRead(disk)!.DurablePosition);
        }
    }

    private static void AssertIsTold(MemoryDisk disk, string fault, int kept)
    {
        Assert.Contains(LogInspection.Of(disk).Faults, found => found.Message.StartsWith(fault, StringComparison.Ordinal));
        Assert.True(Assert.Throws<CorruptLogException>(() => Recover(disk, out _)).CanGoOn);
        // Until a checkpoint replaces it, each start finds the damage again.
        for (var start = 0; start < 2; start++)
        {
            Assert.Equal(Records(1, kept), Recover(disk, out var report, _accepting));
            Assert.Contains(report.Damage, damage => damage.First == kept + 1 && damage.Records > 0);
        }
    }
}
