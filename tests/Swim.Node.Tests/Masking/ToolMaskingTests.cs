using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Node.Tests.Masking;

/// <summary>Runs programs and HTTP requests with marked values. Each of those values starts with "hush".</summary>
[Trait("Speed", "Long")]
public sealed class ToolMaskingTests
{
    [Fact]
    public async Task A_marked_input_is_masked_in_the_output_of_a_program()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<MaskingTests.Bank>());

        await AssertMaskedAsync(node, Shell("echo out $P; echo err $P >&2"), "pin", "out ***", "err ***");
        await AssertMaskedAsync(node, Shell("echo out $P; echo err $P >&2; exit 3"), "pin", "out ***", "exit code 3: err ***");

        // The error message has only the end of the output, and the log splits a long line.
        await AssertMaskedAsync(node, Shell("printf '%s%1018s' $P x; exit 1"), "pin", SensitiveRemnants.Withheld);
        await AssertMaskedAsync(node, Shell("printf '%2045s%s\\n' ' ' $P; sleep 1.5"), "pin", "***");
    }

    [Fact]
    public async Task The_marked_output_of_a_program_is_not_in_its_log_or_its_error()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<MaskingTests.Bank>());
        const string Print = """printf '{"token":"%s%s","user":"ada"}\n' hu sh-token""";

        await AssertMaskedAsync(node, Shell($"{Print}; exit 1"), "stdout,pin", SensitiveRemnants.Withheld);
        await AssertMaskedAsync(node, Shell(Print, "output: json,"), "stdout,pin", "***");

        // The delay gives the log time to reach the node before the result.
        await AssertMaskedAsync(node, Shell($"{Print}; sleep 1.5", "output: json,"), "token,pin", "ada");
    }

    [Fact]
    public async Task A_marked_input_is_masked_in_the_errors_of_a_request()
    {
        await using var node = await MaskingNode.StartAsync(static swim => swim.AddTasks<MaskingTests.Bank>());
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();

        var answering = RejectAsync(server);
        await AssertMaskedAsync(node, Get($"http://{server.LocalEndpoint}/?pin=$INPUT.pin"), "pin", "400 Bad Request: GET /?pin=***");
        await answering;

        // The error quotes the start of an invalid address, which ends within the value.
        var start = "http://ada@127.0.0.1/".PadRight(DocumentPath.Shorten(new string('x', 1_000)).Length - "hush-...".Length, 'x');
        await AssertMaskedAsync(node, Get($"{start}$INPUT.pin"), "pin", "must be an http");
    }

    private static string Shell(string script, string more = "") =>
        $"tool: 'shell:exec', arguments: {{ argv: [sh, -c, {JsonSerializer.Serialize(script)}], {more} env: {{ P: $INPUT.pin }} }}";

    private static string Get(string url) => $"tool: 'http:get', arguments: {{ url: '{url}' }}";

    // Answers one request with an error that quotes it.
    private static async Task RejectAsync(TcpListener server)
    {
        using var client = await server.AcceptTcpClientAsync().WaitAsync(MaskingNode.Timeout);
        using var reader = new StreamReader(client.GetStream());
        var request = await reader.ReadLineAsync();
        while (await reader.ReadLineAsync() is { Length: > 0 }) continue;
        await client.GetStream().WriteAsync(
            Encoding.ASCII.GetBytes($"HTTP/1.1 400 Bad Request\r\nContent-Length: {request!.Length}\r\n\r\n{request}"));
    }

    private static async Task AssertMaskedAsync(MaskingNode node, string task, string marks, params string[] visible)
    {
        var run = await node.Client.StartAsync(new V1.SubmitWorkflowRequest
        {
            Document = $"tasks: [{{ id: t, {task} }}]",
            InputJson = """{"pin":"hush-7q"}""",
            Headers = { ["swim-sensitive"] = marks },
        });
        var (ended, shown) = (run.EndAsync().WaitAsync(MaskingNode.Timeout), "");
        await MaskingNode.UntilAsync(async () =>
        {
            var isLast = ended.IsCompleted;
            shown += await node.SwimAsync("logs", run.Id, "t");
            return isLast;
        });

        // The client's response isn't masked, so it shows the error as the node has stored it.
        shown += string.Join(
            '\n', (await ended).Tasks[0].Error, node.Logs, await node.SwimAsync("get", run.Id, "--task", "t", "-o", "json"),
            await node.SwimAsync("history", run.Id), await node.SwimAsync("list", "--wide", "-o", "json"));
        Assert.DoesNotMatch("hush|h-7q", shown);
        Assert.All(visible, text => Assert.Contains(text, shown));
    }
}
