using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

public sealed class AdaptiveLimitTests
{
    private const int Max = 40;

    private readonly AdaptiveLimit _limit = new();

    private int Limit => _limit.CappedAt(Max);

    [Fact]
    public void A_burst_of_failures_shrinks_the_limit_only_once()
    {
        Report(AttemptHealth.Good, count: 17);
        Assert.Equal(21, Limit);

        Report(AttemptHealth.Bad, count: 5);
        Assert.Equal(14, Limit);

        Report(AttemptHealth.Bad, count: 5);
        Assert.Equal(10, Limit);
    }

    [Fact]
    public void After_a_failure_the_limit_grows_by_about_one_for_each_full_set_of_permits()
    {
        Report(AttemptHealth.Good, count: 17);
        Report(AttemptHealth.Bad, count: 1);
        Assert.Equal(14, Limit);

        Report(AttemptHealth.Good, count: 14);

        Assert.Equal(15, Limit);
    }

    // Reports the outcomes of attempts that all got their permits in the current era, while the limit is fully used.
    private void Report(AttemptHealth health, int count)
    {
        var era = _limit.Era;
        for (var attempt = 0; attempt < count; attempt++) _limit.Learn(health, era, holderCount: Limit, Max);
    }
}
