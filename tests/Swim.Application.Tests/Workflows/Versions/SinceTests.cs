using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Versions;

/// <summary>The scripted method has version 3, and a played run stores its decisions as those of version 1.</summary>
public sealed class SinceTests
{
    [Theory]
    [InlineData(4, "is above the version of Scripted.RunAsync, which is 3. Set Version = 4")]
    [InlineData(1, "would be true for every run")]
    public async Task A_version_out_of_range_blocks_the_run(int version, string words)
    {
        var run = new PlayedRun(wf => Task.FromResult(wf.Since(version)));

        Assert.Matches($@"^INVALID_STEP: Since\({version}\) at SinceTests.cs:\d+ {words}", await run.FinishAsync());
    }

    [Theory]
    [InlineData(false, false, 0), InlineData(true, false, 2), InlineData(false, true, 3), InlineData(true, true, 3)]
    public async Task Changes_that_were_deployed_without_a_guard_are_told_by_their_steps(bool hasAdded, bool hasRemoved, int needs)
    {
        var run = new PlayedRun(wf => RunAsync(wf, version => version == 2 ? hasAdded : hasRemoved));
        while (run.Open.Values.All(static step => step.Name != "number")) await run.DecideAsync(run.Open.Keys.Select(run.EndOf));

        run.Deploy(wf => RunAsync(wf, version => wf.Since(version)));
        var end = await run.DecideAsync(run.Open.Keys.Select(run.EndOf));

        Assert.Equal((3, needs), (end.Decided.Version, end.Decided.Needs));
        Assert.Equal($"{hasAdded} {hasRemoved}", await run.FinishAsync());
    }

    [Fact]
    public async Task A_run_that_fits_neither_path_stays_blocked()
    {
        var run = new PlayedRun(wf => wf.CallAsync((Tools t) => t.Draw()));
        await run.DecideAsync();

        run.Deploy(wf => RunAsync(wf, version => wf.Since(version)));

        Assert.Matches(@"^REPLAY_MISMATCH: .*the delay at .* in place of the call of tools:draw .*Since\(4\)", await run.FinishAsync());
    }

    private static async Task<string> RunAsync(WorkflowContext wf, Func<int, bool> takes)
    {
        if (takes(2)) await wf.CallAsync((Tools t) => t.Echo(2));
        await wf.DelayAsync(TimeSpan.FromDays(1));
        if (!takes(3)) await wf.CallAsync((Tools t) => t.Echo(3));
        await wf.WaitForAsync(Scripted.Number);
        return $"{takes(2)} {takes(3)}";
    }
}
