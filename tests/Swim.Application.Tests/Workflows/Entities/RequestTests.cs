using Swim.Client.Workflows;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Ledger;

namespace Swim.Application.Tests.Workflows.Entities;

public sealed class RequestTests
{
    private static readonly SwimRequest<string, string> Command = new("command");

    [Theory, InlineData(1), InlineData(3)]
    public async Task Concurrent_requests_each_get_their_own_reply_across_runs(int nodes)
    {
        await using var cluster = StartCluster(new() { Nodes = nodes });

        var counts = await Task.WhenAll(
            Enumerable.Range(0, 9).Select(entry => Of(cluster.ClientOf(entry % nodes)).AskAsync(Append, entry)));

        var entries = await Of(cluster.Client).AskAsync(Read);
        Assert.Equal(Enumerable.Range(0, 9), counts.Select(count => entries[count - 1]));
        Assert.Equal(9, entries.Count);
    }

    [Fact]
    public async Task A_repeated_request_gets_the_same_reply_even_after_a_restart_and_a_continuation()
    {
        await using var cluster = StartCluster();
        var run = await Of(cluster.Client).StartAsync();
        foreach (var entry in Enumerable.Range(1, 5)) await run.AskAsync(Append, entry, $"r{entry}");
        await cluster.KillAsync();
        await cluster.RestartAsync();

        foreach (var entry in Enumerable.Range(1, 5)) Assert.Equal(entry, await run.AskAsync(Append, -1, $"r{entry}"));

        Assert.Equal([1, 2, 3, 4, 5], await run.AskAsync(Read));
    }

    [Theory]
    [InlineData("reject", "SOLD_OUT"), InlineData("step", "DOWN"), InlineData("large", "RESULT_TOO_LARGE"), InlineData("bug", "NO_REPLY")]
    [InlineData(null, "UNREADABLE_VALUE")]
    public async Task An_error_is_the_reply_and_the_run_continues(string? command, string code)
    {
        await using var cluster = StartCluster();
        var run = await cluster.RunAsync(ServeAsync, name: nameof(ServeAsync));

        var error = await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Command, command!, "first"));
        var repeated = await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Command, "echo", "first"));

        Assert.Equal((code, code, error.Message), (error.Code, repeated.Code, repeated.Message));
        Assert.Equal("echo", await run.AskAsync(Command, "echo"));
    }

    [Theory, InlineData(""), InlineData("\"seven\""), InlineData("1.5"), InlineData("{}")]
    public async Task An_unreadable_request_is_rejected_and_the_run_still_replays(string payload)
    {
        await using var cluster = StartCluster();
        var run = await Of(cluster.Client).StartAsync();

        var sent = await cluster.Client.SignalAsync(
            new() { WorkflowId = run.Id, Name = Append.Name, PayloadJson = payload, WaitMs = 5_000 });
        await cluster.KillAsync();
        await cluster.RestartAsync();

        Assert.Equal("UNREADABLE_VALUE", sent.Reply.Error.Code);
        Assert.Equal(1, await run.AskAsync(Append, 7));
        var steps = (await cluster.Client.ListStepsAsync(new() { WorkflowId = run.Id })).Steps.Where(static step => step.Name == "append");
        Assert.Equal(
            [("UNREADABLE_VALUE", null), (null, "1")], steps.Take(2).Select(static step => (step.Error?.Code, step.Reply?.Json)));
        var failed = await cluster.Client.ListStepsAsync(new() { WorkflowId = run.Id, Failed = true });
        Assert.Equal(V1.WorkflowStepState.Failed, Assert.Single(failed.Steps).State);
    }

    [Fact]
    public async Task A_cancelled_run_tells_whether_it_had_received_a_request()
    {
        await using var cluster = StartCluster();
        var run = await cluster.RunAsync(ServeAsync, name: nameof(ServeAsync));
        foreach (var command in new[] { "sleep", "echo" })
            await run.SignalAsync(new SwimEvent<string>(Command.Name), command, eventId: command);
        await cluster.SettleAsync();
        var (received, queued) = (run.AskAsync(Command, "sleep", "sleep"), run.AskAsync(Command, "echo", "echo"));

        await run.CancelAsync();

        Assert.Equal(SwimErrorCodes.NoReply, (await Assert.ThrowsAsync<SwimException>(() => received)).Code);
        Assert.Equal(SwimErrorCodes.WorkflowEnded, (await Assert.ThrowsAsync<SwimException>(() => queued)).Code);
    }

    [Fact]
    public async Task A_discarded_request_gets_no_reply()
    {
        await using var cluster = StartCluster();
        var run = await Of(cluster.Client).StartAsync();
        await run.SignalAsync(new SwimEvent<int>("unknown"), 1, "lost");

        await cluster.Client.DiscardSignalAsync(new() { WorkflowId = run.Id, Name = "unknown", EventId = "lost" });

        var error = await Assert.ThrowsAsync<SwimException>(() => run.AskAsync(new SwimRequest<int>("unknown"), "lost"));
        Assert.Equal(SwimErrorCodes.NoReply, error.Code);
    }

    [Fact]
    public async Task A_manual_retry_never_takes_back_a_reply()
    {
        await using var cluster = StartCluster();
        var run = await cluster.RunAsync(static async wf =>
        {
            var isAsked = false;
            wf.On(Command, _ => $"{isAsked = true}");
            await wf.WaitUntilAsync(() => isAsked);
            throw new TaskFailedException("CLOSED", "The shop has closed.");
        });
        Assert.Equal("True", await run.AskAsync(Command, "go"));
        await run.EndAsync();

        var error = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.RetryAsync(new() { WorkflowId = run.Id }));

        Assert.Equal("RETRY_TOO_LATE", error.Code);
    }

    [Fact]
    public async Task A_job_cannot_be_asked()
    {
        await using var cluster = StartCluster();
        var job = await cluster.Client.EnqueueAsync<Tools>(tools => tools.Note("late"), new() { Delay = FromDays(1) });

        Assert.Equal("NOT_A_METHOD", (await Assert.ThrowsAsync<SwimException>(() => job.AskAsync(Read))).Code);
    }

    private static async Task ServeAsync(WorkflowContext wf)
    {
        wf.On(Command, async command =>
        {
            if (command == "reject") throw new TaskFailedException("SOLD_OUT", "The show is sold out.");
            if (command == "bug") throw new FormatException();
            if (command == "step") await wf.CallAsync((Tools tools) => tools.Flaky(1));
            if (command == "sleep") await wf.DelayAsync(FromDays(1));
            return command == "large" ? new string('x', 32 << 10) : command;
        });
        try
        {
            await wf.WaitUntilAsync(() => false);
        }
        catch (FormatException)
        {
            await wf.WaitUntilAsync(() => false);
        }
    }
}
