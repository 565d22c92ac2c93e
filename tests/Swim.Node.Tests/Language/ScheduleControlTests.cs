using Swim.Client;
using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>Finding and changing schedules through the API, the CLI and the dashboard.</summary>
[Collection(nameof(TwoNodes))]
[Trait("Speed", "Long")]
public sealed class ScheduleControlTests(TwoNodes nodes) : IDisposable
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: $INPUT } }]";

    private readonly string _space = $"n{Guid.NewGuid():N}";
    private readonly HttpClient _http = new() { BaseAddress = new($"http://127.0.0.1:{nodes.HttpPort}") };

    public void Dispose() => _http.Dispose();

    [Fact]
    [Trait("Runs", "Always")]
    public async Task Only_the_cron_expression_changes()
    {
        var input = $"\"{new string('x', 100_000)}\"";
        await nodes.Client.CreateScheduleAsync(new()
        {
            Namespace = _space,
            Name = "s",
            Cron = "quartz: 0 0 9 ? * 3",
            TimeZone = "Asia/Tokyo",
            Overlap = "queue",
            Document = Echo,
            InputJson = input,
            Headers = { ["tenant"] = "acme" },
        });
        await ScheduleAsync("pause", "s");

        Assert.Contains("runs every 1h", await ScheduleAsync("set-cron", "s", "@every 1h"));
        await ScheduleAsync("set-cron", "s", "@never");
        Assert.Contains("at 10:00 on Monday", await ScheduleAsync("set-cron", "s", "0 0 10 ? * 2"));
        using var answer = await _http.PostAsync($"/v1/schedules/s/cron?namespace={_space}&cron=hangfire:0 9 * * 2", null);

        var saved = V1.Schedule.Parser.ParseJson(await answer.Content.ReadAsStringAsync());
        Assert.Equal(("hangfire: 0 9 * * 2", "Asia/Tokyo", "queue", true), (saved.Cron, saved.TimeZone, saved.Overlap, saved.Paused));
        var id = (await ScheduleAsync("trigger", "s")).Trim();
        var run = V1.GetInputResponse.Parser.ParseJson(await _http.GetStringAsync($"/v1/workflows/{id}/input?namespace={_space}"));
        Assert.Equal((input, "acme"), (run.InputJson, run.Headers["tenant"]));
    }

    [Theory]
    [InlineData("s", "", "cron must have 1 to")]
    [InlineData("s", "61 * * * *", "cron '61 * * * *'")]
    [InlineData("other", "@daily", "no schedule 'other'")]
    public async Task An_invalid_change_names_its_cause(string name, string cron, string says)
    {
        await CreateAsync("s");
        var changing = nodes.Client.SetScheduleCronAsync(new() { Namespace = _space, Name = name, Cron = cron }, default);
        Assert.Contains(says, (await Assert.ThrowsAsync<SwimException>(() => changing)).Message);
    }

    [Fact]
    public async Task Schedules_are_found_by_any_part_of_their_name_in_full_pages()
    {
        foreach (var name in new[] { "report:Acme", "cleanup", "acme-sync", "digest" }) await CreateAsync(name);
        var request = new V1.ListSchedulesRequest { Namespace = _space, NameContains = "ACME", PageSize = 1 };

        var first = await nodes.Client.ListSchedulesAsync(request);
        var second = await nodes.Client.ListSchedulesAsync(new(request) { PageToken = first.NextPageToken });

        Assert.Equal(["acme-sync", "report:Acme"], first.Schedules.Concat(second.Schedules).Select(static one => one.Name).Order());
        Assert.Empty(second.NextPageToken);
        string[] lists = [await ScheduleAsync("list", "--name", "ACME"), await PageAsync("view=schedules&q=ACME")];
        Assert.All(lists, static list => Assert.Equal((true, false), (list.Contains("report:Acme"), list.Contains("cleanup"))));
        Assert.Contains("No matching schedules", await PageAsync("view=schedules&q=nothing"));
    }

    [Fact]
    public async Task A_manual_run_is_the_last_run_and_its_row_has_no_internal_key()
    {
        await CreateAsync("s");
        var id = (await ScheduleAsync("trigger", "s")).Trim();

        Assert.Contains($"last run {id}", await ScheduleAsync("get", "s"));
        Assert.Contains(id, await PageAsync("view=schedules"));
        string[] lists = [await PageAsync(""), await nodes.PrintAsync("list", "--wide", "--namespace", _space)];
        Assert.All(lists, list => Assert.Equal((true, false), (list.Contains(id), list.Contains("by-hand"))));
    }

    private Task<V1.Schedule> CreateAsync(string name) =>
        nodes.Client.CreateScheduleAsync(new() { Namespace = _space, Name = name, Cron = "@never", Document = Echo, InputJson = "1" });

    private Task<string> ScheduleAsync(params string[] words) => nodes.PrintAsync(["schedule", .. words, "--namespace", _space]);

    private Task<string> PageAsync(string query) => _http.GetStringAsync($"/?namespace={_space}&{query}");
}
