using Swim.Core.Kernel;
using Swim.Core.Replication;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Limits;

public sealed class MemoryReportTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void What_a_node_says_of_its_sealing_is_left_out_for_earlier_releases(bool canSeal, bool awaitsCheckpoint)
    {
        var plain = new MemoryReport(1L << 36, 1L << 35);
        var report = plain with { CanArchive = canSeal, AwaitsCheckpoint = awaitsCheckpoint };

        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(report), out var decoded));

        Assert.Equal(report, decoded);
        Assert.Equal(PeerCodec.Encode(plain), PeerCodec.Encode(report, LanguageLevel.OfLongOperation - 1));
    }
}
