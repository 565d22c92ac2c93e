using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class SignalTests(TwoNodes nodes)
{
    private const string Gate = "tasks: [{ id: gate, wait_for: { event: approval } }]\noutput: $OUTPUT[gate]";

    [Fact]
    public async Task An_approval_says_who_gave_it()
    {
        var run = await nodes.Client.StartAsync(Gate);
        await nodes.PrintAsync("approve", run.Id, "--comment", "schön \"so\"");
        var said = JsonNode.Parse((await EndAsync(run)).OutputJson)!;
        Assert.Equal(("true", Environment.UserName, "schön \"so\""), ($"{said["approved"]}", $"{said["by"]}", $"{said["comment"]}"));
    }

    [Fact]
    public async Task A_rejection_fails_the_wait_with_its_comment()
    {
        var run = await nodes.Client.StartAsync(Gate);
        await nodes.PrintAsync("approve", run.Id, "--reject", "--comment", "too late");
        var error = (await EndAsync(run)).Tasks[0].Error;
        Assert.Equal("REJECTED", error.Code);
        Assert.Contains("too late", error.Message);
    }

    [Fact]
    public async Task Events_from_command_http_and_client_are_kept_for_the_waits_of_a_loop()
    {
        var run = await nodes.Client.StartAsync("""
            tasks: [{ id: parts, foreach: [a, b, c], max_concurrency: 1, wait_for: { event: part-$ITEM } }]
            output: $OUTPUT[parts]
            """);
        await nodes.PrintAsync("signal", run.Id, "part-c", "--key", "once", "--payload", "@" + nodes.Save("payload.json", "[3]"));
        Assert.Contains("already had", await nodes.PrintAsync("signal", run.Id, "part-c", "--key", "once", "--payload", "4"));
        Assert.Equal(HttpStatusCode.OK, await PostAsync(run.Id, "part-b", """{"name": "$INPUT"}"""));
        await run.SignalAsync("part-a");
        Assert.Equal("""[null,{"name":"$INPUT"},[3]]""", (await EndAsync(run)).OutputJson);
    }

    [Fact]
    public async Task A_wrong_event_is_refused_and_the_wait_goes_on()
    {
        var run = await nodes.Client.StartAsync(Gate);
        Assert.Contains("'approval'", (await nodes.SwimAsync("signal", run.Id, "aproval")).Error);
        Assert.Contains("NOT_FOUND", (await nodes.SwimAsync("approve", run.Id, "--namespace", "other")).Error);
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(run.Id, "approval", "{"));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(run.Id, "", "1"));
        await Assert.ThrowsAsync<SwimException>(() => run.SignalAsync("approval", $"\"{new string('x', 32 * 1024)}\""));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(run.Id, "approval", "5"));
        Assert.Contains("UNCLEAR_ANSWER", (await nodes.SwimAsync("signal", run.Id, "approval")).Error);
        await run.SignalAsync("approval", "true");
        Assert.Equal("true", (await EndAsync(run)).OutputJson);
    }

    private static Task<Workflow> EndAsync(WorkflowHandle run) => run.EndAsync().WaitAsync(TwoNodes.Patience);

    private async Task<HttpStatusCode> PostAsync(string id, string name, string payload)
    {
        using var http = new HttpClient();
        using var body = new StringContent(payload, Encoding.UTF8, "application/json");
        using var answer = await http.PostAsync($"http://127.0.0.1:{nodes.HttpPort}/v1/workflows/{id}/signal?name={name}", body);
        return answer.StatusCode;
    }
}
