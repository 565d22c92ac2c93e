using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

public sealed class ToolDurationTrackerTests
{
    [Fact]
    public void A_tool_is_brief_only_while_its_recent_attempts_were()
    {
        var times = new ToolDurationTracker();
        Assert.False(times.IsShort("mail:send"));

        times.Record("mail:send", 1);
        times.Record("video:encode", 4_000);
        Assert.Equal((true, false), (times.IsShort("mail:send"), times.IsShort("video:encode")));

        for (var attempt = 0; attempt < 10; attempt++) times.Record("mail:send", 100);
        Assert.False(times.IsShort("mail:send"));
    }
}
