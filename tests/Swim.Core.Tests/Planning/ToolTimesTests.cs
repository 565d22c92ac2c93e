using Swim.Core.Planning.Credits;
using Xunit;

namespace Swim.Core.Tests.Planning;

public sealed class ToolTimesTests
{
    [Fact]
    public void A_tool_is_brief_only_while_its_recent_attempts_were()
    {
        var times = new ToolTimes();
        Assert.False(times.IsBrief("mail:send"));

        times.Note("mail:send", 1);
        times.Note("video:encode", 4_000);
        Assert.Equal((true, false), (times.IsBrief("mail:send"), times.IsBrief("video:encode")));

        for (var attempt = 0; attempt < 10; attempt++) times.Note("mail:send", 100);
        Assert.False(times.IsBrief("mail:send"));
    }
}
