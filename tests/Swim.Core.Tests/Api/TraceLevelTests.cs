using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

public sealed class TraceLevelTests
{
    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "parent state")]
    [InlineData(2, "parent state")]
    public void An_owner_of_the_first_release_is_sent_a_submission_without_its_trace(int level, string trace)
    {
        var submit = new SubmitCommand(default, "default", "", default, default, AckLevel.K) { Trace = "parent state" };
        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(new Forward(1, submit), level), out var read));
        Assert.Equal(trace, Assert.IsType<SubmitCommand>(Assert.IsType<Forward>(read).Command).Trace);
    }
}
