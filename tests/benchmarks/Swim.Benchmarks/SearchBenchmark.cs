using System.Diagnostics;
using System.Text;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Disk;
using Swim.Simulation.Workloads;
using SubmitWorkflowRequest = Swim.V1.SubmitWorkflowRequest;

namespace Swim.Benchmarks;

/// <summary>
/// Measures how long a text search takes in a long history, and how much it slows running jobs. All jobs are from the last day, and each
/// search has a single match among the oldest, so it reads every row. A wrong result ends the benchmark with an exception.
/// </summary>
internal sealed class SearchBenchmark(SwimClient client, HttpClient http, int jobs)
{
    private const int InFlight = 64, Rounds = 3, Looks = 3, Wanted = 7, InMemoryOneIn = 20;
    private const int PromisedMs = 2_000, PromisedSlowdownPercent = 20;
    private const string Document = "{ name: 'mail:send', tasks: [{ id: t, tool: 'builtin:echo', arguments: { value: 1 } }] }";

    private static readonly TimeSpan HistoryAge = TimeSpan.FromHours(23), RoundTime = TimeSpan.FromSeconds(4);

    private int _jobsRun;

    /// <summary>Runs the job of which the history consists of copies, and returns its ID.</summary>
    public static async Task<string> RunOriginalAsync(SwimClient client) => (await client.RunAsync(JobOf(0))).WorkflowId;

    /// <summary>Adds the history to the data directory of a stopped node.</summary>
    public static void Forge(string data, string original, int jobs)
    {
        if (!WorkflowId.TryParse(original, out var id)) throw new ArgumentException($"'{original}' is not an ID.", nameof(original));
        using var disk = LinuxDisk.OpenDirectory(data);
        new HistoryForge(disk) { InputOf = static job => Encoding.UTF8.GetBytes(InputOf(job)) }.Add(jobs, HistoryAge, _ => id);
    }

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        // A node that is in use also has finished jobs in memory.
        await Parallel.ForAsync(0, jobs / InMemoryOneIn, new ParallelOptions { MaxDegreeOfParallelism = InFlight }, async (_, _) =>
            await RunJobAsync());
        List<Measure> measures =
        [
            await SlowestAsync("order", () => SearchAsync($"{OrderOf(Wanted)}")),
            await SlowestAsync("email", () => SearchAsync(EmailOf(Wanted).ToUpperInvariant())),
            await SlowestAsync("key", () => SearchAsync(HistoryForge.KeyOf(0))),
            await SlowestAsync("dashboard", () => OpenDashboardAsync($"{OrderOf(Wanted)}")),
        ];
        var (alone, beside, times) = (0.0, 0.0, new List<TimeSpan>());
        await RateAsync(null);

        // The order alternates, because the history grows with each round.
        for (var round = 0; round < Rounds; round++)
        {
            alone += await RateAsync(null);
            beside += await RateAsync(times) + await RateAsync(times);
            alone += await RateAsync(null);
        }

        return
        [
            .. measures,
            new("search/under_load/median", times.Order().ElementAt(times.Count / 2).TotalMilliseconds, "ms", Better.Lower),
            new("search/jobs_alone", alone / (2 * Rounds), "/s", Better.Higher),
            new("search/jobs_beside_searches", beside / (2 * Rounds), "/s", Better.Higher),
            new("search/slowdown", 100 * (1 - (beside / alone)), "%", Better.Lower, PromisedSlowdownPercent),
        ];
    }

    private static long OrderOf(int job) => 4_000_000_000L + (job * 97L);

    private static string EmailOf(int job) => $"customer.{(uint)job * 2_654_435_761u:x8}@example.com";

    private static string InputOf(int job) => $$"""{"email":"{{EmailOf(job)}}","locale":"de","orderId":{{OrderOf(job)}}}""";

    private static SubmitWorkflowRequest JobOf(int job) => new() { Document = Document, InputJson = InputOf(job) };

    private static async Task<Measure> SlowestAsync(string name, Func<Task> search)
    {
        var slowest = TimeSpan.Zero;
        for (var look = 0; look < Looks; look++)
        {
            var watch = Stopwatch.StartNew();
            await search();
            slowest = watch.Elapsed > slowest ? watch.Elapsed : slowest;
        }

        return new Measure($"search/{name}", slowest.TotalMilliseconds, "ms", Better.Lower, PromisedMs);
    }

    private async Task RunJobAsync() => await client.RunAsync(JobOf(jobs + Interlocked.Increment(ref _jobsRun)));

    private async Task SearchAsync(string text)
    {
        var since = DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds();
        var request = new V1.ListWorkflowsRequest { Search = text, SinceUnixMs = since, PageSize = 30, Details = true };
        var found = 0;
        do
        {
            var page = await client.ListAsync(request);
            if (page.Incomplete) throw new InvalidOperationException($"The search for '{text}' is incomplete.");
            found += page.Workflows.Count;
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        if (found != 1) throw new InvalidOperationException($"The search for '{text}' has found {found} jobs instead of one.");
    }

    // If the first response shows a search in progress, a browser gets the result from the page's live updates.
    private async Task OpenDashboardAsync(string text)
    {
        var (query, row) = ($"?search={text}&since=1d", EmailOf(Wanted));
        if ((await http.GetStringAsync(query)).Contains(row, StringComparison.Ordinal)) return;
        using var request = new HttpRequestMessage(HttpMethod.Get, query) { Headers = { Accept = { new("text/event-stream") } } };
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());
        while (await events.ReadLineAsync() is { } line)
        {
            if (line.Contains(row, StringComparison.Ordinal)) return;
        }

        throw new InvalidOperationException($"The dashboard hasn't found '{text}'.");
    }

    // Returns the jobs per second at full load. If `times` isn't null, searches run back to back, and their times are added to it.
    private async Task<double> RateAsync(List<TimeSpan>? times)
    {
        var (watch, count) = (Stopwatch.StartNew(), 0);
        var searching = times is null ? Task.CompletedTask : KeepSearchingAsync(times);
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            for (; watch.Elapsed < RoundTime || !searching.IsCompleted; Interlocked.Increment(ref count)) await RunJobAsync();
        }));
        await searching;
        return count / watch.Elapsed.TotalSeconds;

        async Task KeepSearchingAsync(List<TimeSpan> all)
        {
            while (watch.Elapsed is var started && started < RoundTime)
            {
                await SearchAsync($"{OrderOf(Wanted)}");
                all.Add(watch.Elapsed - started);
            }
        }
    }
}
