using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

/// <summary>A step that calls a built-in tool has the same defaults as one that calls a handler.</summary>
public sealed class BuiltInStepTests
{
    [Theory, InlineData(null, false, 15), InlineData(3, false, 3), InlineData(null, true, 1)]
    public async Task A_failing_request_uses_the_attempts_of_a_step(int? attempts, bool atMostOnce, int expected)
    {
        await using var cluster = Start();
        var requests = 0;
        cluster.Stub("http:get", _ => throw new IOException($"Request {Interlocked.Increment(ref requests)} failed."));

        var run = await cluster.RunAsync(
            wf => wf.CallAsync("http:get", new { url = "https://example.com" }, new() { Attempts = attempts, AtMostOnce = atMostOnce }));
        await cluster.AdvanceAsync(TimeSpan.FromHours(6));

        Assert.Equal(WorkflowState.Failed, (await run.EndAsync()).State);
        Assert.Equal(expected, requests);
    }
}
