using Swim.Client.Workflows;
using Swim.Client.Workflows.Journals;
using static System.TimeSpan;
using static Swim.Application.Tests.Workflows.Entities.Wallet;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>Messages and calls whose values, which usually come from users, are invalid.</summary>
public sealed class InvalidMessageTests
{
    private static readonly SwimReplay Replay = new(static swim => swim.AddWorkflows<Scripted>().AddWorkflows<Wallet>());

    [Theory, InlineData("id", "32 hexadecimal"), InlineData("key", "1 to 255 bytes"), InlineData("surrogate", "surrogate")]
    [InlineData("payload", "more than 32 KiB"), InlineData("job key", "1 to 255 bytes"), InlineData("after", "32 hexadecimal")]
    [InlineData("delay", "3650 days"), InlineData("at", "3650 days"), InlineData("arguments", "more than 2 MiB")]
    [InlineData("label name", "label 'a b'"), InlineData("label value", "label 'city'"), InlineData("null label", "label 'city'")]
    [InlineData("large label", "2048 bytes"), InlineData("entity label", "label 'city'"), InlineData("concurrency key", "256 characters")]
    [InlineData("header name", "needs a name"), InlineData("large header", "4096 bytes")]
    [InlineData("call", "more than 2 MiB"), InlineData("call by name", "more than 2 MiB")]
    public async Task The_method_can_catch_the_failure_and_a_replay_fails_in_the_same_way(string problem, string text)
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });

        var run = await cluster.RunForTextAsync(
            async wf =>
            {
                var (invalid, valid) = (Send(wf, problem), wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { At = wf.Now.AddDays(1) }));
                try
                {
                    await Task.WhenAll(invalid, valid);
                    return "sent";
                }
                catch (StepFailedException failed)
                {
                    await wf.DelayAsync(FromHours(1));
                    return $"{failed.Code}: {failed.Message}";
                }
            },
            $"invalid {problem}");
        await cluster.AdvanceAsync(FromMinutes(1));
        Assert.Empty(await Replay.CheckOpenRunsAsync(cluster.Client));
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Matches($"^INVALID_ARGUMENT: .*{text}", await run.ResultAsync<string>());
    }

    [Fact]
    public async Task Values_at_their_limits_are_sent()
    {
        await using var cluster = StartCluster();
        var options = new JobOptions
        {
            Labels = One("ü", new string('x', 2_046)),
            Headers = One("h", new string('x', 4_095)),
            ConcurrencyKey = new string('k', 256),
        };

        var run = await cluster.RunAsync(wf => wf.EnqueueAsync<Tools>(t => t.Echo(1), options));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }

    [Fact]
    public async Task An_uncaught_failure_fails_the_run()
    {
        await using var cluster = StartCluster();

        var run = await cluster.RunAsync(static wf => Send(wf, "key"));

        Assert.Equal(WorkflowState.Failed, await run.StateAsync());
    }

    [Fact]
    public async Task A_far_due_time_that_an_earlier_release_recorded_still_replays()
    {
        await using var cluster = StartCluster(new() { AutoAdvance = false });
        var (at, far) = (cluster.Client.Environment.Time.GetUtcNow().AddDays(1), DateTimeOffset.MaxValue.AddDays(-1));
        var near = at;
        var run = await cluster.RunAsync(wf => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { At = at }));
        await cluster.AdvanceAsync(FromMinutes(1));
        var journal = JournalText.Write(await JournalDownloader.ReadAsync(cluster.Client, "", run.Id, default), isIndented: false);
        var path = Path.GetTempFileName();
        try
        {
            at = far;
            await File.WriteAllTextAsync(
                path, journal.Replace(JobDocument.TextOf(near), JobDocument.TextOf(far), StringComparison.Ordinal));

            Assert.Empty(await Replay.CheckFileAsync(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static Dictionary<string, string> One(string name, string value) => new() { [name] = value };

    private static Task<string> Enqueue(WorkflowContext wf, JobOptions options) => wf.EnqueueAsync<Tools>(t => t.Echo(1), options);

    private static Task Send(WorkflowContext wf, string problem) => problem switch
    {
        "id" => wf.Workflow("wallet").SignalAsync(Deposit, 1),
        "key" => wf.WorkflowWithKey("a\nb").AskAsync(Add, 1),
        "surrogate" => wf.WorkflowWithKey("a\ud83d").SignalAsync(Deposit, 1),
        "payload" => Of(wf).SignalAsync(new SwimEvent<string>("text"), new string('x', 40_000)),
        "job key" => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { Key = new string('k', 256) }),
        "after" => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { After = "7" }),
        "delay" => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { Delay = FromDays(4_000) }),
        "at" => wf.EnqueueAsync<Tools>(t => t.Echo(1), new() { At = wf.Now.AddYears(11) }),
        "label name" => Enqueue(wf, new() { Labels = One("a b", "c") }),
        "label value" => Enqueue(wf, new() { Labels = One("city", "a\nb") }),
        "null label" => Enqueue(wf, new() { Labels = One("city", null!) }),
        "large label" => Enqueue(wf, new() { Labels = One("ü", new string('x', 2_047)) }),
        "entity label" => wf.Entity<Wallet>("e", w => w.RunAsync(new()), new() { Labels = One("city", "\t") }).SignalAsync(Deposit, 1),
        "concurrency key" => Enqueue(wf, new() { ConcurrencyKey = new string('k', 257) }),
        "header name" => Enqueue(wf, new() { Headers = One("", "a") }),
        "large header" => Enqueue(wf, new() { Headers = One("h", new string('x', 4_096)) }),
        "call" => wf.CallAsync<Tools>(t => t.Note(new string('x', 3 << 20), null)),
        "call by name" => wf.CallAsync("tools:note", new { value = new string('x', 2 << 20) }),
        _ => wf.EnqueueAsync<Tools>(t => t.Note(new string('x', 3 << 20), null)),
    };
}
