using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Escapes;

/// <summary>Covers a system timeout in a stored decision that reaches the method's code only through linked token sources.</summary>
public sealed class LinkedTimeoutTests
{
    private static readonly Dictionary<string, Func<WorkflowContext, CancellationToken, Task>> Unused = new()
    {
        ["finished step"] = (wf, token) => wf.CallAsync((Tools t) => t.Echo(1), cancel: token),
        ["finished condition"] = (wf, token) => wf.WaitUntilAsync(static () => false, TimeSpan.FromSeconds(1), token),
        ["lost race"] = (wf, token) => Task.WhenAny(TickAsync(wf, 1, default), Task.Delay(Timeout.Infinite, token)),
    };

    private static readonly Dictionary<string, Func<WorkflowContext, CancellationToken, Task>> Awaited = new()
    {
        ["steps"] = (wf, token) => TickAsync(wf, 65, token),
        ["condition"] = (wf, token) => Task.WhenAny(wf.WaitUntilAsync(static () => false, token), TickAsync(wf, 65, default)),
        ["race"] = (wf, token) => Task.WhenAny(TickAsync(wf, 65, default), Task.Delay(Timeout.Infinite, token)),
        ["callback with a token source as its state"] = async (wf, token) =>
        {
            using var state = new CancellationTokenSource();
            using var callback = token.Register(static _ => { }, state);
            await TickAsync(wf, 65, default);
        },
    };

    public static TheoryData<string, int> UnusedCases => CasesOf(Unused.Keys);

    public static TheoryData<string, int> AwaitedCases => CasesOf(Awaited.Keys);

    [Theory, MemberData(nameof(UnusedCases))]
    public async Task A_timeout_that_nothing_waits_for_is_harmless(string name, int links)
    {
        var run = await StoreAsync(links, async (wf, token) =>
        {
            await Unused[name](wf, token);
            await TickAsync(wf, 65, default);
        });

        Assert.Equal("", await run.FinishAsync());
    }

    [Fact]
    public async Task A_timeout_that_is_passed_directly_to_a_condition_does_not_block_the_run()
    {
        var run = await StoreAsync(links: 0, Awaited["condition"]);

        var ticks = run.Open.Where(static step => step.Value.DeadlineUnixMs < PlayedRun.StartMs + 100_000)
            .Select(step => run.EndOf(step.Key));
        for (var second = 0; second < 64; second++) Assert.Null((await run.DecideAsync(ticks)).Failure);

        Assert.Equal("", await run.FinishAsync());
    }

    [Theory, MemberData(nameof(AwaitedCases))]
    public async Task A_timeout_that_something_waits_for_blocks_the_run(string name, int links)
    {
        var run = await StoreAsync(links, Awaited[name]);

        // A condition's own delay never becomes due.
        var ticks = run.Open.Where(static step => step.Value.DeadlineUnixMs < PlayedRun.StartMs + 100_000)
            .Select(step => run.EndOf(step.Key));
        for (var second = 1; second < 60; second++) Assert.Null((await run.DecideAsync(ticks)).Failure);

        Assert.StartsWith("NOT_DETERMINISTIC: A system timer", await run.FinishAsync());
    }

    private static TheoryData<string, int> CasesOf(IEnumerable<string> names)
    {
        var cases = new TheoryData<string, int>();
        foreach (var name in names)
        {
            for (var links = name == "condition" ? 1 : 0; links <= 3; links++) cases.Add(name, links);
        }

        return cases;
    }

    // A new timer would block the run, so the first decision is stored without one.
    private static async Task<PlayedRun> StoreAsync(int links, Func<WorkflowContext, CancellationToken, Task> body)
    {
        var run = new PlayedRun(wf => WithTimeoutAsync(wf, Timeout.InfiniteTimeSpan, links, token => body(wf, token)));
        await run.DecideAsync();
        run.Deploy(wf => WithTimeoutAsync(wf, TimeSpan.FromMinutes(1), links, token => body(wf, token)));
        return run;
    }

    // The runtime has different classes for a link to one, two and more tokens, and a chain of three links has each of them.
    private static async Task WithTimeoutAsync(WorkflowContext wf, TimeSpan limit, int links, Func<CancellationToken, Task> body)
    {
        using var timeout = new CancellationTokenSource(limit);
        await LinkAsync(timeout.Token, 0);

        async Task LinkAsync(CancellationToken token, int depth)
        {
            if (depth == links)
            {
                await body(token);
                return;
            }

            using var linked = CancellationTokenSource.CreateLinkedTokenSource([token, .. Enumerable.Repeat(wf.CancellationToken, depth)]);
            using var unused = CancellationTokenSource.CreateLinkedTokenSource(token);
            await LinkAsync(linked.Token, depth + 1);
        }
    }

    private static async Task TickAsync(WorkflowContext wf, int count, CancellationToken cancel)
    {
        for (var tick = 0; tick < count; tick++) await wf.DelayAsync(TimeSpan.FromSeconds(1), cancel);
    }
}
