namespace Swim.Application.Tests.Failures;

[Trait("Speed", "Slow")]
public sealed class RetryAfterTests
{
    [Theory]
    [InlineData(1, "1h", 1, 1), InlineData(1, "0", 1, 1), InlineData(3, "1", 31, 31), InlineData(3, "1h", 10_000_000, 366)]
    [InlineData(1, "24h", -5, 1)]
    public async Task A_handler_gets_the_wait_that_it_asks_for_also_across_a_restart(int nodes, string backoff, int askedDays, int days)
    {
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.AddTask("maps:locate", Locate), new() { Nodes = nodes });
        await cluster.Client.StartAsync(
            $"tasks: [{{ id: t, tool: 'maps:locate', retry: {{ max_attempts: 2, backoff_ms: {backoff}, max_backoff_ms: {backoff} }} }}]");

        await cluster.RestartAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(days + 1));

        Assert.Equal(2, journal.Times.Count);
        Clusters.AssertSoonAfter(journal.Times[0].AddDays(days), journal.Times[1]);

        void Locate(TaskContext task)
        {
            task.Services.GetRequiredService<Journal>().Add("locate");
            throw new TaskFailedException("QUOTA", "The quota is used up.") { RetryAfter = TimeSpan.FromDays(askedDays) };
        }
    }
}
