using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Node.Tests.Security;
using Swim.Node.Workers.Http;
using Xunit;

namespace Swim.Node.Tests.Workers.Http;

/// <summary>Servers that close too early, are still busy with an earlier attempt, or do not answer in UTF-8.</summary>
public sealed class HttpAnswerTests : IDisposable
{
    private readonly HttpTool _tool = new(new HttpAccess([IPNetwork.Parse("127.0.0.0/8")]));
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public HttpAnswerTests() => _listener.Start();

    public void Dispose()
    {
        _tool.Dispose();
        _listener.Dispose();
    }

    [Theory]
    [InlineData(ToolCatalog.HttpGet)]
    [InlineData(ToolCatalog.HttpPost)]
    public async Task A_request_that_gets_no_answer_is_not_sent_again(string tool)
    {
        var running = RunAsync(tool, $"http://{_listener.LocalEndpoint}/");
        var head = await AnswerAsync("");

        var failure = (await running).Failure!;

        Assert.False(_listener.Pending());
        Assert.Equal((HttpTool.Unreachable, true), (failure.Code, failure.Retryable));
        Assert.EndsWith("The server closed the connection without an answer.", failure.Message);
        Assert.Contains("Accept-Encoding: identity", head);
        Assert.Equal(tool == ToolCatalog.HttpPost, head.Contains("Content-Length: 0"));
    }

    [Fact]
    public async Task A_body_may_end_with_its_connection()
    {
        var running = RunAsync(ToolCatalog.HttpGet, $"http://{_listener.LocalEndpoint}/");
        await AnswerAsync("HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\nall of it");
        Assert.Equal("all of it", (string?)(await running).Output!["body"]);
    }

    [Fact]
    public async Task An_untrusted_certificate_is_named_as_the_cause()
    {
        var running = RunAsync(ToolCatalog.HttpGet, $"https://{_listener.LocalEndpoint}/");
        await using var stream = new SslStream((await _listener.AcceptTcpClientAsync()).GetStream());
        await Record.ExceptionAsync(() => stream.AuthenticateAsServerAsync(ProofTests.Forged()));
        Assert.Contains("The remote certificate is invalid", (await running).Failure!.Message);
    }

    [Theory]
    [InlineData(ToolCatalog.HttpPost, 1, false)]
    [InlineData(ToolCatalog.HttpPost, 2, true)]
    [InlineData(ToolCatalog.HttpGet, 2, false)]
    public async Task A_conflict_is_retried_where_it_may_be_with_an_earlier_attempt(string tool, int attempt, bool isRetried)
    {
        await using var server = await ServeAsync(409, null, []);
        Assert.Equal(isRetried, (await RunAsync(tool, server.Url(), attempt)).Failure!.Retryable);
    }

    [Theory]
    [InlineData("text/plain; charset=ISO-8859-1", "6772FC6E", "grün")]
    [InlineData("text/csv; charset=\"windows-1252\"", "3580", "5€")]
    [InlineData("text/html; charset=Shift_JIS", "93FA967B", "日本")]
    [InlineData("text/plain; charset=utf-16", "FEFF006100FC", "aü")]
    [InlineData("text/plain; charset=utf-16", "FFFE6100FC00", "aü")]
    [InlineData(null, "68656C6C6F", "hello")]
    [InlineData(null, "FF00", null)]
    [InlineData("text/plain; charset=unheard-of", "61", null)]
    [InlineData("image/png", "61", null)]
    [InlineData("image/png", "00FF80", null)]
    public async Task A_body_in_base64_is_marked_and_has_its_text_beside_it(string? type, string hex, string? text)
    {
        await using var server = await ServeAsync(200, type, Convert.FromHexString(hex));
        var output = (await RunAsync(ToolCatalog.HttpGet, server.Url())).Output!;
        Assert.Equal(Convert.FromHexString(hex), Convert.FromBase64String((string)output["body"]!));
        Assert.Equal(("base64", text), ((string?)output["body_encoding"], (string?)output["body_text"]));
    }

    [Fact]
    public async Task JSON_and_errors_are_read_in_their_charset()
    {
        const string Type = "application/json; charset=latin1";
        await using var good = await ServeAsync(200, Type, Encoding.Latin1.GetBytes("[\"grün\"]"));
        await using var bad = await ServeAsync(400, Type, Encoding.Latin1.GetBytes("ungültig"));
        Assert.Equal("grün", (string?)(await RunAsync(ToolCatalog.HttpGet, good.Url())).Output!["json"]![0]);
        Assert.EndsWith(": ungültig", (await RunAsync(ToolCatalog.HttpGet, bad.Url())).Failure!.Message);
    }

    [Fact]
    public async Task The_text_is_left_out_where_the_output_has_no_room_for_it()
    {
        var body = Encoding.Latin1.GetBytes(new string('ü', HttpTool.BodyBytesMax));
        await using var server = await ServeAsync(200, "text/plain; charset=latin1", body);
        var output = (await RunAsync(ToolCatalog.HttpGet, server.Url())).Output!;
        Assert.Equal((Convert.ToBase64String(body), null), ((string?)output["body"], (string?)output["body_text"]));
    }

    [Fact]
    public async Task The_coding_identity_leaves_a_text_as_it_is()
    {
        var running = RunAsync(ToolCatalog.HttpGet, $"http://{_listener.LocalEndpoint}/");
        await AnswerAsync("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Encoding: identity\r\n\r\nhello");
        var output = (await running).Output!;
        Assert.Equal(("hello", null), ((string?)output["body"], (string?)output["body_encoding"]));
    }

    private static Task<HttpServer> ServeAsync(int status, string? type, byte[] body) => HttpServer.StartAsync(context =>
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, type);
        return context.Response.Body.WriteAsync(body).AsTask();
    });

    private Task<ToolOutcome> RunAsync(string tool, string url, int attempt = 1) =>
        _tool.RunAsync(tool, new JsonObject { ["url"] = url }, "key", attempt, default).WaitAsync(TimeSpan.FromSeconds(60));

    // Gives the lines before the body of the request.
    private async Task<List<string>> AnswerAsync(string answer)
    {
        using var client = await _listener.AcceptTcpClientAsync();
        var (reader, head) = (new StreamReader(client.GetStream()), new List<string>());
        while (await reader.ReadLineAsync() is { Length: > 0 } line) head.Add(line);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        return head;
    }
}
