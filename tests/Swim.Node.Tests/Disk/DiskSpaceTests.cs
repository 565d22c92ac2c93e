using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Disk;
using Xunit;

namespace Swim.Node.Tests.Disk;

/// <summary>With a log of 8 MiB and a checkpoint of 20, the room that is kept is 80 MiB.</summary>
public sealed class DiskSpaceTests
{
    private readonly DiskSpace _space = new(8 << 20);

    [Fact]
    public void A_disk_is_short_below_the_room_that_is_kept_and_until_it_is_clearly_above()
    {
        var states = new List<bool>();
        foreach (var freeMib in new[] { 81, 79, 85, 91 })
        {
            Look(0, freeMib, 500);
            states.Add(_space.IsLow);
        }

        Assert.Equal([false, true, true, false], states);
    }

    [Fact]
    public void A_node_without_history_files_is_never_short()
    {
        _space.Update(default, 1, new HistoryLook(0, 0, 0), 20 << 20);

        Assert.False(_space.IsLow);
    }

    [Fact]
    public void The_disk_lasts_as_long_as_the_growth_of_the_last_day_allows()
    {
        Look(0, 1_180, 100);
        Assert.Null(_space.TimeUntilLow);

        Look(10, 1_080, 200);
        Assert.Equal(100, _space.TimeUntilLow!.Value.TotalHours, precision: 3);

        Look(30, 1_080, 200);
        Assert.Null(_space.TimeUntilLow);
    }

    [Theory]
    [InlineData(1, 1_080, 200, false), InlineData(10, 1_080, 200, false), InlineData(10, 580, 200, true)]
    [InlineData(1, 331, 1_000, false), InlineData(1, 329, 1_000, true), InlineData(1, 79, 1_000, false)]
    public void A_disk_is_filling_with_three_days_or_a_fifth_of_its_room_left(int hours, int freeMib, int historyMib, bool isFilling)
    {
        Look(0, 1_180, 100);
        Look(hours, freeMib, historyMib);

        Assert.Equal(isFilling, _space.IsFilling);
    }

    [Fact]
    public void Free_space_is_known_for_a_directory_and_unknown_for_none()
    {
        Assert.InRange(DiskSpace.FreeBytesOf(AppContext.BaseDirectory)!.Value, 1, long.MaxValue);
        Assert.Null(DiskSpace.FreeBytesOf(Path.Combine(AppContext.BaseDirectory, "no-such-directory")));
    }

    private void Look(int hours, long freeMib, long historyMib) =>
        _space.Update(new Now(hours * TimeSpan.TicksPerHour, 0), freeMib << 20, new HistoryLook(1, historyMib << 20, 1), 20 << 20);
}
