using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Swim.Client.Tests.Cli.Dev;
using Xunit;

namespace Swim.Client.Tests.Cli;

[Trait("Speed", "Slow")]
public sealed class TraceExportTests : IDisposable
{
    private const string Document = "name: traced\ntasks: [{ id: pay, tool: 'builtin:fail', arguments: { message: m, code: NO_LUCK } }]";

    private readonly string _directory = Directory.CreateTempSubdirectory("swim-traces-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task A_node_sends_the_spans_of_workflow_and_attempt_before_it_ends()
    {
        var bodies = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var collector = builder.Build();
        collector.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
            bodies.Enqueue($"{context.Request.Path} {await body.ReadToEndAsync()}");
        });
        await collector.StartAsync();
        await using var node = Start(collector.Urls.Single());
        var server = (await node.UntilLineAsync("ready")).Split("grpc=")[1].Split(' ')[0];

        var id = (await CliRun.OfAsync(Document, "submit", "-", "-s", server)).Out.Trim();
        await CliRun.OfAsync(["get", id, "--wait", "-s", server]);
        await node.EndAsync("TERM");

        // Texts and the ID of the trace stand in the messages as they are.
        var trace = Encoding.Latin1.GetString(Convert.FromHexString(id));
        string[] parts = ["/v1/traces", "orders", "workflow traced", "builtin:fail", "NO_LUCK", trace];
        Assert.All(parts, part => Assert.Contains(part, string.Concat(bodies), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_endpoint_that_is_no_address_is_named_and_the_node_runs()
    {
        await using var node = Start("collector 4317");
        await node.UntilLineAsync("ready");

        var (exit, error) = await node.EndAsync("TERM");

        Assert.Equal(0, exit);
        Assert.Contains("OTEL_EXPORTER_OTLP_ENDPOINT is not a URL", error);
    }

    private DevProcess Start(string endpoint) => DevProcess.Start(
        _directory,
        [$"OTEL_EXPORTER_OTLP_ENDPOINT={endpoint}", "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf", "OTEL_SERVICE_NAME=orders"],
        ["node", "--data", Path.Combine(_directory, "n"), "--grpc-port", "0", "--http-port", "0", "--udp-port", "0"]);
}
