using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

public sealed class RateStartFormatTests
{
    private const long HourMs = 3_600_000;
    private static readonly Now Saved = new(5, 1_800_000_000_000);
    private static readonly LimitKey Key = new("default", "sms", TimeSpan.FromDays(1));

    [Theory, InlineData(0, 10), InlineData(4, 6), InlineData(-4, 14), InlineData(-1_000, 24)]
    public void A_start_counts_for_its_remaining_time_but_at_most_one_period(int hoursLater, int hoursLeft)
    {
        var (ledger, now) = (new RateStartLedger(), new Now(777, Saved.WallMs + (hoursLater * HourMs)));

        Assert.True(RateStartFormat.Decode(now, Encode(1), ledger));

        Assert.Null(ledger.TakeExpired(now with { Ticks = now.After(TimeSpan.FromHours(hoursLeft)) - 1 }));
        Assert.Equal(Key, ledger.TakeExpired(now with { Ticks = now.After(TimeSpan.FromHours(hoursLeft, milliseconds: 1)) }));
    }

    [Fact]
    public void Expired_starts_are_not_restored()
    {
        var ledger = new RateStartLedger();

        Assert.True(RateStartFormat.Decode(Saved with { WallMs = Saved.WallMs + (11 * HourMs) }, Encode(3), ledger));

        Assert.Equal(0, ledger.Count);
    }

    [Fact]
    public void A_hundred_thousand_starts_take_less_than_five_megabytes_and_count_once()
    {
        var (content, ledger) = (Encode(100_000), new RateStartLedger());

        Assert.True(RateStartFormat.Decode(Saved, (byte[])[.. content, .. Encode(10)], ledger));

        Assert.Equal(100_000, ledger.CountOf(Key));
        Assert.InRange(content.Length, 1, 5_000_000);
    }

    [Fact]
    public void Any_damage_is_detected_and_keeps_the_blocks_before_it()
    {
        var (first, second) = (Encode(2), Encode(3));
        for (var offset = 0; offset < second.Length; offset++)
        {
            byte[] flipped = [.. first, .. second];
            flipped[first.Length + offset] ^= 0x81;
            foreach (var content in new[] { flipped, flipped[..(first.Length + Math.Max(1, offset))] })
            {
                var ledger = new RateStartLedger();
                Assert.False(RateStartFormat.Decode(Saved, content, ledger));
                Assert.Equal(2, ledger.Count);
            }
        }
    }

    private static byte[] Encode(int count)
    {
        var ledger = new RateStartLedger();
        for (var start = 1UL; start <= (ulong)count; start++)
        {
            var attempt = new AttemptId(new WorkflowId(~start, ~start), 0, 0, 1, 0);
            ledger.TryAdd(Saved, new PermitId(Key, attempt, (1UL << 40) + start), count, TimeSpan.FromHours(10));
        }

        return RateStartFormat.Encode(Saved, ledger.Find(Key)!.Starts.Values);
    }
}
