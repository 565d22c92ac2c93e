using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>Stories of tasks that are held back. By "A limit is no lock" in the manual, each side of a partition has its own.</summary>
internal static class LimitStories
{
    private const int Rivals = 3, PeriodMs = 3_000;

    // Without a breaker there would be dozens. Two planners in turn may each make two attempts and a probe.
    private const int RunsWhileOpenMax = 6;
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(5);

    public static async Task ConcurrencyAsync(Play play)
    {
        await RunRivalsAsync(play, _ => $"concurrency: soak, {play.Effect("shared", " && sleep 1")}");
        play.ExpectKeys("shared", Rivals);
        play.ExpectUnlessSplit(Sink.Overlaps(play.PathOf("shared")) == 0, "tasks with one concurrency key do not overlap");
    }

    // A busy machine may delay any start, so the times count from the submission and not from each other.
    public static async Task RateAsync(Play play)
    {
        await RunRivalsAsync(play, part => $"rate: {{ key: soak, max: 1/{PeriodMs / 1_000}s }}, {play.Effect($"{part}")}");
        for (var part = 0; part < Rivals; part++) play.ExpectKeys($"{part}", 1);
        var starts = Enumerable.Range(0, Rivals).Select(part => Sink.TakenAt(play.PathOf($"{part}")) - play.BeganMs).Order();
        foreach (var (turn, ms) in starts.Index().Skip(1))
            play.ExpectUnlessSplit(ms >= turn * PeriodMs, $"start {turn + 1} under a rate comes later than after {ms} ms");
    }

    public static async Task BreakerAsync(Play play)
    {
        var id = await play.SubmitAsync($$"""
            tasks:
              - id: ask
                tool: shell:exec
                arguments: {{Sink.Arguments(play.PathOf("ask"), " && test -e \"$0/up\"")}}
                retry: { max_attempts: 1000, backoff_ms: 50, policy: fixed }
                circuit_breaker: { category: soak, failures: 2, successes: 1, reset: 3s }
            output: {{play.Tag}}
            """);
        await play.UntilAsync($"{id} waits for its breaker", async () =>
            (await play.CallAsync(client => client.ExplainAsync(id))).Tasks.Any(static task => task.Reason == WaitReason.Breaker));
        var before = play.Runs("ask");
        await Task.Delay(Outage);
        var runs = play.Runs("ask") - before;
        Directory.CreateDirectory(play.PathOf("ask/up"));
        // When things go wrong, "Circuit breakers": each node that plans has its own.
        play.ExpectUnlessSplit(runs <= RunsWhileOpenMax, $"the open breaker of {id} does not let {runs} attempts through");
        await play.SucceedsAsync(id, play.Tag);
        play.ExpectKeys("ask", 1);
    }

    private static Task RunRivalsAsync(Play play, Func<int, string> fields) => Task.WhenAll(Enumerable.Range(0, Rivals).Select(async part =>
    {
        var id = await play.SubmitAsync($"tasks: [{{ id: act, {fields(part)} }}]\noutput: {play.Tag}", part);
        await play.SucceedsAsync(id, play.Tag);
    }));
}
