using Swim.Hangfire.Tests.Conformance;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>What a search of a backlog allocates. The tests of this project run one at a time, so the process's total is usable.</summary>
public sealed class SearchCostTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_search_does_not_parse_the_jobs_that_cannot_match()
    {
        const int Backlog = 2_000;
        await using var host = await TestHost.Build(static services =>
            services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<SearchCostTests>())).StartAsync();
        Parallel.For(0, Backlog, at => host.Jobs.Schedule(() => LockTimeoutTests.Patient($"user-{at}@example.com"), TimeSpan.FromDays(1)));
        Assert.Single((await host.Swim.ListAsync(new() { Search = "USER-1234@" })).Workflows);

        // The node's timers allocate too, so the cheapest search counts.
        var least = long.MaxValue;
        for (var search = 0; search < 5; search++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            Assert.Empty((await host.Swim.ListAsync(new() { Search = "nobody@example.com" })).Workflows);
            least = Math.Min(least, GC.GetTotalAllocatedBytes(precise: true) - before);
        }

        Assert.InRange(least / Backlog, 0, 1_200);
    }
}
