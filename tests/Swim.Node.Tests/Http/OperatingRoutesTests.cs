using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Swim.Node.Tests.Http;

public sealed class OperatingRoutesTests : IAsyncLifetime
{
    private readonly LiveNode _node = new() { HttpNamespace = "path:/teams, host:swim.example, header, fixed:rest" };

    public Task InitializeAsync() => _node.InitializeAsync();

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_first_rule_that_finds_a_namespace_counts()
    {
        (string, string) host = ("Host", "eu.B.swim.example"), header = ("X-Cascade-Affinity", "c");
        Assert.Equal("a", await NamespaceAsync("/teams/a", host, header));
        Assert.Equal("b", await NamespaceAsync("", host, header));
        Assert.Equal("c", await NamespaceAsync("", header));
        Assert.Equal("rest", await NamespaceAsync(""));
        await PostAsync("/teams/a/v1/workflows?namespace=b", LiveNode.Document("x", 1), HttpStatusCode.BadRequest);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_schedule_fires_and_its_run_is_retried_read_and_deleted()
    {
        const string Failing = "tasks: [{ id: a, tool: 'builtin:fail', arguments: { message: broken } }]";
        var saved = await PostAsync("/v1/schedules/s?cron=*+*+*+*+*+*&time_zone=Europe/Berlin", Failing);
        Assert.Equal(5, saved["next_ticks"]!.AsArray().Count);
        var run = $"/v1/workflows/{await FirstAsync("/v1/workflows?labels=schedule=s&error=broken")}";
        await PostAsync("/v1/schedules/s/delete");
        Assert.Equal(1, (int)(await PostAsync($"{run}/retry?reason=again"))["task_count"]!);
        await _node.GetAsync($"{run}?wait_ms=30000");
        Assert.Contains((await _node.GetAsync($"{run}/history"))["entries"]!.AsArray(), static entry => (string?)entry!["text"] == "again");
        await PostAsync($"{run}/delete");
        await PostAsync($"{run}/pause", status: HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Deleting_an_unknown_schedule_succeeds_only_with_if_exists()
    {
        await PostAsync("/v1/schedules/unknown/delete", status: HttpStatusCode.NotFound);

        var missing = await PostAsync("/v1/schedules/unknown/delete?if_exists=true");

        Assert.Equal("No schedule has this name, so nothing was deleted.", (string?)Assert.Single(missing["warnings"]!.AsArray()));
    }

    [Fact]
    public async Task A_job_is_replaced_continued_moved_and_cancelled_by_its_key()
    {
        const string Later = "{ name: job, tasks: [{ id: a, wait_for: { delay: 1d } }] }";
        const string Replace = "/v1/workflows?idempotency_key=k&if_key_exists=IF_KEY_EXISTS_REPLACE&headers=tenant=a";
        var replaced = (string?)(await PostAsync(Replace, Later, HttpStatusCode.Created))["workflow_id"];
        var job = (string?)(await PostAsync(Replace, Later, HttpStatusCode.Created))["workflow_id"];
        var next = (await PostAsync($"/v1/workflows?after={job}", LiveNode.Document("next", 1), HttpStatusCode.Created))["workflow_id"];
        Assert.Equal("WORKFLOW_STATE_CANCELLED", (string?)(await _node.GetAsync($"/v1/workflows/{replaced}?wait_ms=30000"))["state"]);
        Assert.Equal("a", (string?)(await _node.GetAsync($"/v1/workflows/{job}/input"))["headers"]!["tenant"]);

        Assert.True((bool)(await PostAsync($"/v1/workflows/{job}/reschedule"))["moved"]!);

        Assert.Equal("WORKFLOW_STATE_SUCCEEDED", (string?)(await _node.GetAsync($"/v1/workflows/{next}?wait_ms=30000"))["state"]);
        var last = (string?)(await PostAsync(Replace, Later, HttpStatusCode.Created))["workflow_id"];
        Assert.Equal(last, (string?)Assert.Single((await PostAsync("/v1/cancel-by-key?key=k"))["workflow_ids"]!.AsArray()));
    }

    [Fact]
    public async Task A_schedule_is_said_in_words_and_a_triggered_run_knows_its_zone()
    {
        const string Document =
            "{ tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: '${{ $RUN.local_time }}' } }], output: '$OUTPUT[a]' }";
        await PostAsync("/v1/schedules/s?cron=0+0+7+*+*+2-6&time_zone=Nepal+Standard+Time", Document);
        var saved = await _node.GetAsync("/v1/schedules/s");
        Assert.Equal(("Asia/Kathmandu", "at 07:00 on Tuesday to Saturday"), ((string?)saved["time_zone"], (string?)saved["description"]));
        var run = (await PostAsync("/v1/schedules/s/trigger?count_for_overlap=true"))["workflow_id"];
        Assert.Matches(@"T[0-9:.]+\+05:45", (await _node.GetAsync($"/v1/workflows/{run}?wait_ms=30000"))["output_json"]!.ToString());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_submission_beyond_a_limit_is_told_when_to_come_back()
    {
        await PostAsync("/v1/namespaces/rest?rate=1/h");
        await _node.SubmitAsync(LiveNode.Document("x", 1));
        using var refused = await _node.PostAsync("/v1/workflows", LiveNode.Document("x", 1));
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value.TotalMinutes, 50, 61);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Labels_and_documents_can_stand_in_the_query()
    {
        const string Document = "tasks: [{ id: a, run: child.yaml }]";
        var query = $"labels=team=billing&labels=rule%3Da%3Db&documents=child.yaml={Uri.EscapeDataString(LiveNode.Document("x", 1))}";

        var submitted = await PostAsync($"/v1/workflows?{query}", Document, HttpStatusCode.Created);
        var schedule = await PostAsync($"/v1/schedules/s?cron=@yearly&{query}", Document);

        foreach (var owner in new[] { await _node.GetAsync($"/v1/workflows/{submitted["workflow_id"]}"), schedule })
            Assert.Equal(("billing", "a=b"), ((string?)owner["labels"]!["team"], (string?)owner["labels"]!["rule"]));
        var parameters = (await _node.GetAsync("/openapi.json"))["paths"]!["/v1/workflows"]!["post"]!["parameters"]!.AsArray();
        Assert.Equal("array", (string?)parameters.Single(static one => (string?)one!["name"] == "labels")!["schema"]!["type"]);
    }

    [Theory]
    [InlineData("labels=team", "write labels=NAME=VALUE")]
    [InlineData("labels=team=a&labels=team=b", "'team' twice")]
    public async Task A_label_needs_exactly_one_value(string query, string message)
    {
        var problem = await PostAsync($"/v1/workflows?{query}", LiveNode.Document("x", 1), HttpStatusCode.BadRequest);
        Assert.Contains(message, (string?)problem["message"]);
    }

    private async Task<string> NamespaceAsync(string prefix, params (string, string)[] headers)
    {
        using var answer = await _node.PostAsync($"{prefix}/v1/workflows", LiveNode.Document("x", 1), headers: headers);
        var name = answer.Headers.Location!.OriginalString.Split('=')[^1];
        return (await _node.Grpc.GetAsync((string)(await LiveNode.JsonAsync(answer))["workflow_id"]!, name)).Namespace;
    }

    private async Task<string> FirstAsync(string list)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        for (; ; await Task.Delay(100, patience.Token))
        {
            if ((await _node.GetAsync(list))["workflows"] is JsonArray and [{ } first, ..]) return (string)first["workflow_id"]!;
        }
    }

    private async Task<JsonNode> PostAsync(string path, string body = "", HttpStatusCode status = HttpStatusCode.OK)
    {
        using var answer = await _node.PostAsync(path, body);
        var json = await LiveNode.JsonAsync(answer);
        Assert.True(answer.StatusCode == status, json.ToJsonString());
        return json;
    }
}
