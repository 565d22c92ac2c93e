using System.Diagnostics;
using System.Globalization;
using Swim.Client;
using SubmitWorkflowRequest = Swim.V1.SubmitWorkflowRequest;

namespace Swim.Benchmarks;

/// <summary>How long the web page of one node takes for many runs and for a large one, and what open pages cost it under load.</summary>
internal sealed class PageBenchmark(SwimClient client, HttpClient http)
{
    private const int Runs = 100_000, Tasks = 10_000, FailingOneIn = 100, InFlight = 64, Looks = 5, Rounds = 3;
    private const int PromisedMs = 1_000;

    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(8);

    public async Task<IReadOnlyList<Measure>> RunAsync()
    {
        var large = (await client.RunAsync(FlatDocument.Of(Tasks, 0, "\"name\":\"large\""))).WorkflowId;
        var small = (await client.StartAsync("tasks: [{ id: ask, wait_for: { event: approval } }]")).Id;
        await Parallel.ForAsync(0, Runs, new ParallelOptions { MaxDegreeOfParallelism = InFlight }, async (at, cancel) =>
            await client.RunAsync(JobOf(at), cancel: cancel));
        string[] open =
        [
            "", "", "", "?needs=failed", "?label=job=7", $"?run={small}", $"?run={large}", "?view=workers", "?view=cluster",
            "?view=schedules",
        ];
        return
        [
            await SlowestAsync("first_screen", ""),
            await SlowestAsync("failed_runs", "?needs=failed"),
            await SlowestAsync("search_name", "?q=nowhere"),
            await SlowestAsync("search_label", "?label=job=7"),
            await SlowestAsync("search_error", "?error=nowhere"),
            await SlowestAsync("large_run", $"?run={large}"),
            await SlowestAsync("large_history", $"?run={large}&tab=history"),
            new("ten_pages/allocation", 100 * (await AllocationRatioAsync(open) - 1), "%", Better.Lower, 5),
        ];
    }

    private static SubmitWorkflowRequest JobOf(int number) => new()
    {
        Document = number % FailingOneIn == 0
            ? "{ name: bad, tasks: [{ id: a, tool: 'builtin:fail', arguments: { message: broken } }] }"
            : "{ name: good, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }",
        Labels = { ["job"] = $"{number}" },
    };

    // The first look counts too: nothing is compiled or kept for it.
    private async Task<Measure> SlowestAsync(string name, string query)
    {
        var slowest = TimeSpan.Zero;
        for (var look = 0; look < Looks; look++)
        {
            var watch = Stopwatch.StartNew();
            var page = await http.GetStringAsync(query);
            slowest = watch.Elapsed > slowest ? watch.Elapsed : slowest;
            if (page.Contains("class=\"notice warn\"", StringComparison.Ordinal))
                throw new InvalidOperationException($"'{query}' lacks a part.");
        }

        return new Measure(name, slowest.TotalMilliseconds, "ms", Better.Lower, PromisedMs);
    }

    private async Task<double> AllocationRatioAsync(string[] open)
    {
        await BytesPerWorkflowAsync(open);
        var (without, with) = (0.0, 0.0);
        for (var round = 0; round < Rounds; round++)
        {
            without += await BytesPerWorkflowAsync([]);
            with += await BytesPerWorkflowAsync(open);
        }

        return with / without;
    }

    private async Task<double> BytesPerWorkflowAsync(string[] open)
    {
        using var end = new CancellationTokenSource();
        var pages = await Task.WhenAll(open.Select(OpenAsync));
        var reading = Task.WhenAll(pages.Select(page => page.Content.CopyToAsync(Stream.Null, end.Token)));
        // Opening a page is not what is measured.
        await Task.Delay(TimeSpan.FromSeconds(1));
        var (before, watch, count) = (await AllocatedAsync(), Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            for (; watch.Elapsed < RoundTime; Interlocked.Increment(ref count))
                await client.RunAsync(new SubmitWorkflowRequest { Document = WorkflowBenchmark.Document, Format = "json" });
        }));
        var bytes = await AllocatedAsync() - before;
        await end.CancelAsync();
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(pages, static page => page.Dispose());
        return bytes / count;
    }

    private async Task<HttpResponseMessage> OpenAsync(string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, query) { Headers = { Accept = { new("text/event-stream") } } };
        return (await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
    }

    private async Task<double> AllocatedAsync()
    {
        const string Metric = "dotnet_gc_allocated_bytes_total ";
        var line = (await http.GetStringAsync("metrics")).Split('\n')
            .Single(static line => line.StartsWith(Metric, StringComparison.Ordinal));
        return double.Parse(line[Metric.Length..], CultureInfo.InvariantCulture);
    }
}
