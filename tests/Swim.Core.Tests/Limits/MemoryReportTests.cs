using Swim.Core.Kernel;
using Swim.Core.Replication;
using Xunit;

namespace Swim.Core.Tests.Limits;

public sealed class MemoryReportTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void What_a_node_says_of_its_archiving_arrives(bool canSeal, bool awaitsCheckpoint)
    {
        var report = new MemoryReport(1L << 36, 1L << 35) { CanArchive = canSeal, AwaitsCheckpoint = awaitsCheckpoint };

        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(report), out var decoded));

        Assert.Equal(report, decoded);
    }
}
