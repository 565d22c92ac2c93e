using FsCheck.Xunit;
using Swim.Core.Kernel;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Replication.Repair;

public sealed class ContextRangesTests
{
    [Property]
    public bool A_request_carries_its_context_whole((bool IsOther, byte First, byte More)[] ranges)
    {
        var context = new DotContext();
        foreach (var (isOther, first, more) in ranges) context.AddRange(isOther ? 5UL : 6, first + 1UL, first + 1UL + (more % 4UL));

        return ContextOf(PeerCodec.Encode(Ask(context))).SameAs(context);
    }

    [Fact]
    public void The_writes_after_a_gap_cost_a_few_bytes_however_many_they_are()
    {
        var context = new DotContext();
        context.AddRange(ulong.MaxValue, 1, 9);
        context.AddRange(ulong.MaxValue, 11, 10 + DotContext.CloudMax);

        var bytes = PeerCodec.Encode(Ask(context));

        Assert.InRange(bytes.Length, 1, 48);
        Assert.Equal(DotContext.CloudMax, ContextOf(bytes).Cloud.Count);
    }

    [Theory]
    [InlineData("9305" + "03" + "02", true)]
    [InlineData("9305" + "01" + "02", false)]
    [InlineData("9305" + "03" + "00", false)]
    [InlineData("9305" + "03" + "CD4001", false)]
    [InlineData("9305" + "CFFFFFFFFFFFFFFFFF" + "02", false)]
    [InlineData("9205" + "03", false)]
    public void Ranges_that_are_empty_too_long_or_beyond_no_gap_are_refused(string ranges, bool isRead) =>
        Assert.Equal(isRead, PeerCodec.TryDecode(Convert.FromHexString("98110111929090C0C40090" + ranges), out _));

    private static RepairAsk Ask(DotContext context) => new(1, 17, context, null, []);

    private static DotContext ContextOf(byte[] bytes)
    {
        Assert.True(PeerCodec.TryDecode(bytes, out var message));
        return Assert.IsType<RepairAsk>(message).Context;
    }
}
