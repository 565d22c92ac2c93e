using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

public sealed class LastAttemptTests
{
    private static readonly TimeSpan AllRetries = TimeSpan.FromMinutes(2);

    [Theory, InlineData(null, "no no last"), InlineData(1, "last"), InlineData(4, "no no no last")]
    public async Task The_limit_comes_from_the_options_or_the_handler_and_a_manual_retry_starts_over(int? attempts, string expected)
    {
        await using var cluster = Start(out var journal);

        var job = await cluster.Client.EnqueueAsync<Script>(s => s.Run("FFFF"), new() { Attempts = attempts });
        await cluster.AdvanceAsync(AllRetries);
        await cluster.Client.RetryAsync(new() { WorkflowId = job.Id });
        await cluster.AdvanceAsync(AllRetries);

        Assert.Equal($"{expected} {expected}", string.Join(' ', journal.Lines));
    }

    [Theory, Trait("Speed", "Long"), InlineData("", 3), InlineData(", retry: { max_attempts: 2 }", 2)]
    public async Task A_document_gets_its_own_limit_or_that_of_the_handler_on_any_node(string retry, int attempts)
    {
        await using var cluster = Start(out var journal, nodes: 3);

        for (var run = 0; run < 6; run++)
            await (await cluster.Client.StartAsync(TestApp.One("script:run", $"arguments: {{ outcomes: FFF }}{retry}"))).EndAsync();

        Assert.Equal(Enumerable.Range(1, 6 * attempts).Select(at => at % attempts == 0 ? "last" : "no"), journal.Lines);
    }

    [Theory]
    [InlineData("ZFZFZF", "no no no no last last")]
    [InlineData("FCFF", "no no no last")]
    [InlineData("FFCF", "no no last last")]
    public async Task Snoozes_and_crashes_do_not_count(string outcomes, string expected)
    {
        await using var cluster = Start(out var journal);
        cluster.KillAfter("script:run");

        var job = await cluster.Client.EnqueueAsync<Script>(s => s.Run(outcomes));
        await cluster.AdvanceAsync(AllRetries);
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(AllRetries);

        Assert.Equal((expected, WorkflowState.Failed), (string.Join(' ', journal.Lines), await job.StateAsync()));
    }

    private static SwimTestCluster Start(out Journal journal, int nodes = 1) =>
        Clusters.Mailing(out journal, static swim => swim.AddTasks<Script>(), new() { Nodes = nodes });

    public sealed class Script(Journal journal)
    {
        // One letter per attempt: F fails, Z snoozes, and C returns so that the test can crash the node.
        [SwimTask("script:run", Attempts = 3)]
        public void Run(string outcomes, TaskContext task = null!)
        {
            journal.Add(task.IsLastAttempt ? "last" : "no");
            if (outcomes[task.Attempt - 1] == 'F') throw new IOException();
            if (outcomes[task.Attempt - 1] == 'Z') throw task.Snooze(TimeSpan.FromSeconds(1));
        }
    }
}
