using Swim.Client.Tests.Cli.Dev;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary><c>swim pool</c> against a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class PoolCommandTests : DevNodeTests
{
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task A_pool_stays_paused_until_it_is_resumed_with_a_valid_rate()
    {
        Assert.StartsWith("mail is now paused.", (await PoolAsync("pause", "mail", "--reason", "outage")).Out, StringComparison.Ordinal);

        foreach (var rate in new[] { "", " ", "fast" }) Assert.NotEqual(0, (await PoolAsync("resume", "mail", "--rate", rate)).ExitCode);
        Assert.Matches("mail +paused .*outage", (await PoolAsync("list")).Out);

        await PoolAsync("resume", "mail", "--rate", "100/s");
        Assert.Matches("mail +limited to 100/", (await PoolAsync("list")).Out);

        await PoolAsync("resume", "mail");
        Assert.Equal("No pool or handler is paused or throttled.", (await PoolAsync("list")).Out.Trim());
    }

    private Task<CliRun> PoolAsync(params string[] args) => CliRun.OfAsync("", ["pool", .. args, "-s", Server]);
}
