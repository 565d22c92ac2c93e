using Swim.Node.Drawing;
using Xunit;

namespace Swim.Node.Tests.Web;

public sealed class DurationWordsTests
{
    [Theory]
    [InlineData(0, "0 seconds", "0 seconds")]
    [InlineData(1_200, "1 second 200 milliseconds", "1 second")]
    [InlineData(5_400_000, "1 hour 30 minutes", "90 minutes")]
    [InlineData(172_740_000, "1 day 23 hours 59 minutes", "2 days")]
    [InlineData(259_200_000, "3 days", "3 days")]
    public void A_time_is_written_exactly_or_roughly(long ms, string exact, string rough) =>
        Assert.Equal((exact, rough), (DurationWords.Exact(ms), DurationWords.Approximate(ms)));
}
