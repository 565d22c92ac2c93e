using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Swim.Cli;
using Swim.Client.Jobs;
using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Cli;

/// <summary>Searches that take many calls.</summary>
public sealed class LongSearchTests : IAsyncLifetime, IDisposable
{
    private const long ReachedMs = 1_700_000_000_000;
    private static readonly string First = new('a', 32), Second = new('b', 32);

    private readonly CancellationTokenSource _end = new(TimeSpan.FromMinutes(2));
    private readonly HttpClient _http = new();
    private FakeNode _node = null!;
    private Task _dashboard = Task.CompletedTask;
    private volatile bool _mayFinish = true;
    private string? _lastEventId;

    private string Server => _node.Address.ToString();

    public async Task InitializeAsync() => _node = await FakeNode.StartAsync();

    public async Task DisposeAsync()
    {
        await _end.CancelAsync();
        await _dashboard;
        await _node.DisposeAsync();
    }

    public void Dispose()
    {
        _end.Dispose();
        _http.Dispose();
    }

    [Fact]
    public async Task The_command_and_the_job_query_continue_through_empty_pages()
    {
        _node.Answers.List = Search;
        await using var services = new ServiceCollection().AddSwimClient(options => options.Servers = [_node.Address])
            .BuildServiceProvider();

        var run = await CliRun.OfAsync(["list", "--search", "acme", "-s", Server]);
        var page = await services.GetRequiredService<ISwimJobs>().ListAsync(new JobQuery { Search = "acme", PageSize = 2 });

        Assert.Matches($"(?s){First}.*{Second}", run.Out);
        Assert.Equal([First, Second], page.Jobs.Select(static job => job.Id));
        Assert.Null(page.NextPageToken);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_dashboard_shows_the_progress_and_then_the_result()
    {
        (_node.Answers.List, _mayFinish) = (Search, false);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{await ServeDashboardAsync()}?search=acme");
        request.Headers.Accept.Add(new("text/event-stream"));
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());

        var searching = await NextPageAsync(events, "Searching: 1 run found back to 2023-11-14");
        _mayFinish = true;
        var finished = await NextPageAsync(events, $"run-{Second}");

        Assert.Contains($"run-{First}", searching);
        Assert.Contains($"?found={First}&amp;search=acme&amp;stopped={ReachedMs}", searching);
        Assert.Contains($"run-{First}", finished);
        Assert.DoesNotContain("Searching", finished);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_page_that_reconnects_keeps_its_result()
    {
        _node.Answers.List = Search;
        var address = $"{await ServeDashboardAsync()}?search=acme";
        await ReadUntilAsync(Second);
        _mayFinish = false;

        var resumed = await ReadUntilAsync(First);
        _lastEventId = "unknown";

        Assert.Contains($"run-{Second}", resumed);
        Assert.DoesNotContain("Searching", resumed);
        Assert.Contains("Searching", await ReadUntilAsync(First));

        async Task<string> ReadUntilAsync(string id)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, address);
            request.Headers.Accept.Add(new("text/event-stream"));
            if (_lastEventId is not null) request.Headers.Add("Last-Event-ID", _lastEventId);
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            using var events = new StreamReader(await response.Content.ReadAsStreamAsync());
            return await NextPageAsync(events, $"run-{id}");
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_dashboard_reports_no_result_while_it_is_still_searching()
    {
        _node.Answers.List = static _ => new() { FilteredBySearch = true, NextPageToken = "more", SearchedToUnixMs = ReachedMs };

        var page = await _http.GetStringAsync($"{await ServeDashboardAsync()}?search=acme");

        Assert.Contains("Searching: 0 runs found", page);
        Assert.DoesNotContain("No matching runs", page);
    }

    // The first call finds one run, and the last one another. The calls between them find nothing.
    private ListWorkflowsResponse Search(ListWorkflowsRequest request)
    {
        var call = request.PageToken.Length == 0 ? 0 : int.Parse(request.PageToken, System.Globalization.CultureInfo.InvariantCulture);
        var page = new ListWorkflowsResponse { FilteredBySearch = true };
        var isLast = call >= 3 && _mayFinish;
        if (call == 0 || isLast) page.Workflows.Add(FakeNode.Summary(isLast ? Second : First));
        if (!isLast) (page.NextPageToken, page.SearchedToUnixMs) = ($"{call + 1}", ReachedMs);
        return page;
    }

    private async Task<string> ServeDashboardAsync()
    {
        var pipe = new Pipe();
        var output = new StreamWriter(pipe.Writer.AsStream());
        _dashboard = CommandLine.RunAsync(["ui", "-s", Server], new Terminal(() => Stream.Null, output, output, _ => null), _end.Token);
        using var reader = new StreamReader(pipe.Reader.AsStream());
        return (await reader.ReadLineAsync(_end.Token))!;
    }

    private async Task<string> NextPageAsync(StreamReader events, string text)
    {
        const string Id = "id: ", Data = "data: ";
        while (await events.ReadLineAsync(_end.Token) is { } line)
        {
            if (line.StartsWith(Id, StringComparison.Ordinal)) _lastEventId = line[Id.Length..];
            if (line.StartsWith(Data, StringComparison.Ordinal) && line.Contains(text, StringComparison.Ordinal))
                return JsonSerializer.Deserialize<string>(line[Data.Length..])!;
        }

        throw new InvalidOperationException($"No page contains '{text}'.");
    }
}
