namespace Swim.Application.Tests.Jobs;

public sealed class BackoffTests
{
    [Theory]
    [InlineData(60, 150, new[] { 60, 120, 150 })]
    [InlineData(4_000, null, new[] { 4_000, 4_000, 4_000 })]
    [InlineData(null, 1, new[] { 1, 1, 1 })]
    [InlineData(0, null, new[] { 0, 0, 0 })]
    public async Task The_waits_double_from_the_first_to_the_longest(int? first, int? longest, int[] waits)
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var options = new JobOptions { Attempts = 4, Backoff = Seconds(first), MaxBackoff = Seconds(longest) };

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(waits.Sum() + 10));

        Assert.Equal(waits, WaitsIn(journal));
    }

    [Fact]
    public async Task A_schedule_gives_its_backoff_to_a_job_with_the_attempts_of_its_handler()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Thrice>()
            .AddSchedule<Thrice>("failing", "1 0 * * *", t => t.Fail(), new() { Backoff = Seconds(30), MaxBackoff = Seconds(40) }));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal([30, 40], WaitsIn(journal));
    }

    [Fact]
    public async Task A_wrong_backoff_is_refused_at_the_call()
    {
        await using var cluster = Clusters.Mailing(out _);

        Assert.Contains("Backoff (-00:00:01) must be from zero to one day", await RefusalAsync(-1, null));
        Assert.Contains("Backoff (1.00:00:01) must be", await RefusalAsync(86_401, null));
        Assert.Contains("MaxBackoff (1.00:00:01) must be", await RefusalAsync(null, 86_401));
        Assert.Contains("is less than Backoff", await RefusalAsync(2, 1));

        async Task<string> RefusalAsync(int? first, int? longest) => (await Assert.ThrowsAsync<ArgumentException>(() =>
            cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Backoff = Seconds(first), MaxBackoff = Seconds(longest) }))).Message;
    }

    private static TimeSpan? Seconds(int? count) => count * TimeSpan.FromSeconds(1);

    private static IEnumerable<int> WaitsIn(Journal journal) =>
        journal.Times.Zip(journal.Times.Skip(1), static (one, next) => (int)Math.Round((next - one).TotalSeconds));

    private sealed class Thrice(Mailer mailer)
    {
        [SwimTask("mail:thrice", Attempts = 3)]
        public void Fail() => mailer.Bounce();
    }
}
