using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Node.Tests.Language;
using Xunit;

namespace Swim.Node.Tests.Http;

/// <summary>Enqueueing jobs over HTTP and with <c>swim enqueue</c>. No worker is connected, so the jobs stay queued.</summary>
public sealed class JobRoutesTests(LiveNode node) : IClassFixture<LiveNode>
{
    private const string Json = "application/json";

    [Fact]
    public async Task A_job_is_created_once_and_its_arguments_can_be_an_object_or_a_string()
    {
        using var first = await node.PostAsync(
            "/v1/jobs", """{"handler":"mail:send","arguments":{"n":12345678901234567890},"key":"once","after":null}""", Json);
        using var second = await node.PostAsync(
            "/v1/jobs?handler=mail:send", """{"argumentsJson":"{\"n\":2}"}""", Json, ("Idempotency-Key", "once"));

        Assert.Equal((HttpStatusCode.Created, HttpStatusCode.OK), (first.StatusCode, second.StatusCode));
        Assert.Equal(first.Headers.Location, second.Headers.Location);
        Assert.Equal("""{"n":12345678901234567890}""", (string)(await node.GetAsync(first.Headers.Location + "/input"))["input_json"]!);
    }

    [Theory]
    [InlineData("{}", "handler is missing")]
    [InlineData("[]", "A job must be an object")]
    [InlineData("{", "not valid JSON")]
    [InlineData("""{"handler":"send"}""", "Write pool:task")]
    [InlineData("""{"handler":"shell:exec"}""", "built-in tool")]
    [InlineData("""{"handler":"a:b","atempts":1}""", "attempts")]
    [InlineData("""{"handler":"a:b","arguments":[1]}""", "must be a JSON object")]
    [InlineData("""{"handler":"a:b","arguments":"{}"}""", "must be a JSON object")]
    [InlineData("""{"handler":"a:b","arguments":{"a":{"b":1,"b":2}}}""", "appears twice")]
    [InlineData("""{"handler":"a:b","arguments_json":"{"}""", "arguments_json, line 1")]
    [InlineData("""{"handler":"a:b","delay_ms":1,"at_unix_ms":1}""", "Set delay_ms or at_unix_ms, not both")]
    [InlineData("""{"handler":"a:b","delay_ms":"9223372036854775807"}""", "delay_ms (9223372036854775807) can be up to 3650 days")]
    [InlineData("""{"handler":"a:b","backoff_ms":2500,"max_backoff_ms":7}""", "max_backoff_ms (7) is less than backoff_ms (2500)")]
    [InlineData("""{"handler":"a:b","timeout_ms":-5}""", "timeout_ms (-5) must be")]
    [InlineData("""{"handler":"a:b","at_unix_ms":"9223372036854775807"}""", "too far ahead")]
    [InlineData("""{"handler":"a:b","at_unix_ms":"221845392000000"}""", "up to 3650 days")]
    [InlineData("""{"handler":"a:b","at_unix_ms":1799145222}""", "probably in seconds")]
    [InlineData("""{"handler":"a:b","attempts":-1}""", "attempts (-1) must be 1 to 1000")]
    [InlineData("""{"handler":"a:b","priority":"1"}""", "is not a priority")]
    [InlineData("""{"handler":"a:b","consistency":"all"}""", "is not a consistency")]
    [InlineData("""{"handler":"a:b","if_key_exists":"IF_KEY_EXISTS_REPLACE"}""", "needs a key")]
    [InlineData("""{"handler":"workflows:b","attempts":2}""", "not retried as a whole")]
    public async Task Invalid_input_is_explained(string body, string expected)
    {
        using var response = await node.PostAsync("/v1/jobs", body, Json);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(expected, (string)(await LiveNode.JsonAsync(response))["message"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_batch_has_an_answer_for_each_job_and_the_last_replacement_wins()
    {
        var jobs = Enumerable.Range(1, 20).Select(static n =>
            $$"""{"handler":"a:b","key":"latest","if_key_exists":"IF_KEY_EXISTS_REPLACE","delay_ms":3600000,"arguments":{"n":{{n}} } }""");

        using var response = await node.PostAsync("/v1/job-batches", $$"""{"jobs":[{"handler":"b"},{{string.Join(',', jobs)}}]}""", Json);

        var answers = (await LiveNode.JsonAsync(response))["answers"]!.AsArray();
        Assert.Equal("INVALID_ARGUMENT", (string)answers[0]!["error"]!["code"]!);
        Assert.All(answers.Skip(1), static answer => Assert.NotNull(answer!["submitted"]));
        var winner = (string)(await node.GetAsync("/v1/find?key=latest"))["workflow_id"]!;
        Assert.Equal(20, (int)(await StoredAsync(winner, "input_json"))["n"]!);
    }

    [Theory]
    [InlineData("{}", Json)]
    [InlineData(" {\r\n}\n", "application/x-www-form-urlencoded")]
    public async Task A_call_without_a_body_accepts_an_empty_object(string body, string contentType)
    {
        using var job = await node.PostAsync("/v1/jobs", """{"handler":"a:b"}""", Json);

        using var cancelled = await node.PostAsync(job.Headers.Location + "/cancel", body, contentType);

        Assert.Equal(HttpStatusCode.OK, cancelled.StatusCode);
    }

    [Fact]
    public async Task The_command_passes_its_options_and_reads_a_file_with_a_byte_order_mark()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, """{"to": "é"}""", Encoding.Unicode);

        var (code, id, _) = await EnqueueAsync(
            "--arguments", "@" + file, "--delay", "1.5 hours", "--attempts", "3", "--backoff", "0s", "--job-timeout", "PT5M",
            "--priority", "HIGH", "--concurrency-key", "c", "--label", "team=a", "--consistency", "majority");
        File.Delete(file);

        Assert.Equal(0, code);
        var (input, document) = (await StoredAsync(id.Trim(), "input_json"), await StoredAsync(id.Trim(), "document_json"));
        var task = document["tasks"]![1]!;
        Assert.Equal("é 5400000ms", $"{input["to"]} {input["swim-due"]}");
        Assert.Equal("6 a majority", $"{document["$level"]} {document["labels"]!["team"]} {document["consistency"]}");
        Assert.Equal("3 0 300000", $"{task["retry"]!["max_attempts"]} {task["retry"]!["backoff_ms"]} {task["timeout_ms"]}");
        Assert.Equal("high c true", $"{task["priority"]} {task["concurrency"]![0]!["key"]} {task["use_handler_settings"]}");
    }

    [Theory]
    [InlineData("--delay 5", "is not a duration")]
    [InlineData("--at tomorrow", "is not a time")]
    [InlineData("--delay 5m --at 2030-01-01", "cannot be combined")]
    [InlineData("--attempts 0", "at least 1")]
    [InlineData("--if-key-exists replace", "needs --key")]
    [InlineData("--arguments 7", "must be a JSON object")]
    public async Task The_command_explains_invalid_options(string options, string expected)
    {
        var (code, _, error) = await EnqueueAsync(options.Split(' '));

        Assert.Equal(Cli.ExitCode.BadInput, code);
        Assert.Contains(expected, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tasks: [{ id: a, tool: 'a:b', use_handler_settings: true }]", 1)]
    [InlineData("tasks: [{ id: a, tool: 'a:b', use_handler_settings: false }]", 0)]
    [InlineData("{ defaults: { use_handler_settings: true }, tasks: [{ id: a, tool: 'a:b' }, { id: b, tool: 'a:b' }] }", 2)]
    [InlineData("{ defaults: { use_handler_settings: true }, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }", 0)]
    public async Task A_document_needs_level_6_only_if_a_task_uses_its_handlers_settings(string yaml, int tasks)
    {
        var document = await StoredAsync(await node.SubmitAsync(yaml), "document_json");

        Assert.Equal(tasks, document["tasks"]!.AsArray().Count(static task => task!["use_handler_settings"] is not null));
        Assert.Equal(tasks > 0, (int?)document["$level"] == 6);
    }

    private Task<(int Code, string Out, string Error)> EnqueueAsync(params string[] options) =>
        TwoNodes.SwimAtAsync($"127.0.0.1:{node.Host.GrpcPort}", ["enqueue", "mail:send", .. options]);

    private async Task<JsonNode> StoredAsync(string id, string field) =>
        JsonNode.Parse((string)(await node.GetAsync($"/v1/workflows/{id}/input"))[field]!)!;
}
