using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http;
using Swim.Core.State;
using Swim.Node.Calls;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Hosting;

/// <summary>Large requests and answers are counted on their way, so that no number of callers fills the heap.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class LargeRequestTests
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";
    private const string Accepted = "accepted";
    private const int Mib = 1 << 20;

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Large_ones_are_refused_while_another_fills_the_room_or_where_the_heap_is_too_small()
    {
        using var node = new LimitedNode();
        await node.StartAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.Address}");
        using var http = new HttpClient { BaseAddress = node.Http };

        using (var slow = await BeginRequestAsync(node.Http, 5 * Mib))
        {
            using var done = new CancellationTokenSource();
            var sending = KeepSendingAsync(slow, done.Token);
            await UntilAsync("BUSY");
            Assert.Equal("BUSY", await ByHttpAsync(http, 100_000));
            Assert.Equal(Accepted, await ByGrpcAsync(channel, 1_000));
            Assert.Equal(Accepted, await ByHttpAsync(http, 1_000));
            await done.CancelAsync();
            await sending;

            // The upload has stalled now, so it has to make room.
            await UntilAsync(Accepted);
        }

        Assert.Equal(Accepted, await ByHttpAsync(http, 100_000));
        Assert.Equal("NOT_ENOUGH_MEMORY", await ByGrpcAsync(channel, 39 * Mib));
        Assert.Equal(Accepted, await ByGrpcAsync(channel, 100_000));

        async Task UntilAsync(string answer)
        {
            for (var time = Stopwatch.StartNew(); await ByGrpcAsync(channel, 100_000) != answer; await Task.Delay(200))
                Assert.True(time.Elapsed < LimitedNode.Patience);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_submission_that_waits_for_its_end_keeps_no_other_out()
    {
        using var node = new LimitedNode();
        await node.StartAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.Address}");
        var grpc = new V1.Workflows.WorkflowsClient(channel);
        const string Waits = "tasks: [{ id: a, wait_for: { delay: 1h } }]";

        using var waiting = grpc.SubmitWorkflowAsync(new SubmitWorkflowRequest { Document = Waits, InputJson = InputOf(3 * Mib / 2), WaitMs = 30_000 });
        while (!waiting.ResponseAsync.IsCompleted && (await node.Client.ListAsync(new())).Workflows.Count == 0) await Task.Delay(100);
        while (!waiting.ResponseAsync.IsCompleted && await ByGrpcAsync(channel, 100_000) != Accepted) await Task.Delay(100);

        Assert.False(waiting.ResponseAsync.IsCompleted);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Callers_that_read_more_than_the_heap_at_once_all_get_their_answers()
    {
        using var node = new LimitedNode();
        await node.StartAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.Address}");
        using var http = new HttpClient { BaseAddress = node.Http };
        var run = await node.Client.StartAsync("tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: $INPUT } }]", new string('x', 1_000_000));
        await run.EndAsync();
        var grpc = new V1.Workflows.WorkflowsClient(channel);

        var lengths = await Task.WhenAll(Enumerable.Range(0, 120).Select(async caller => (caller % 3) switch
        {
            0 => (await http.GetByteArrayAsync(new Uri($"v1/workflows/{run.Id}", UriKind.Relative))).Length,
            1 => (await grpc.GetWorkflowAsync(new GetWorkflowRequest { WorkflowId = run.Id })).CalculateSize(),
            _ => (await grpc.GetInputAsync(new GetInputRequest { WorkflowId = run.Id })).CalculateSize(),
        }));

        Assert.All(lengths, static length => Assert.InRange(length, 1_000_000, 1_010_000));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Unread_grpc_responses_are_aborted_when_others_need_the_room()
    {
        using var node = new LimitedNode();
        await node.StartAsync();
        var input = new string('x', 1_000_000);
        var run = await node.Client.StartAsync(Echo, input);
        var request = new GetInputRequest { WorkflowId = run.Id };
        using var http = new HttpClient();
        var unread = new List<HttpResponseMessage>();
        while (unread.Count < 8)
        {
            using var call = new HttpRequestMessage(HttpMethod.Post, $"http://{node.Address}/swim.v1.Workflows/GetInput")
            {
                Version = new(2, 0),
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent([0, 0, 0, 0, (byte)request.CalculateSize(), .. request.ToByteArray()])
                {
                    Headers = { ContentType = new("application/grpc") },
                },
            };
            unread.Add(await http.SendAsync(call, HttpCompletionOption.ResponseHeadersRead));
        }

        await Assert.ThrowsAsync<HttpRequestException>(() => Task.WhenAll(unread.Select(static one => one.Content.LoadIntoBufferAsync())));
        Assert.True((await unread[^1].Content.ReadAsByteArrayAsync()).Length > input.Length);
        node.Kill();
        Assert.Contains("Aborted a call from", node.Log, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_two_that_grow_together_one_goes_on()
    {
        var all = new LargeRequestLimiter(new MemoryShares(1_024 * Mib), heapBytes: 600 * Mib);
        using var first = new TransferMonitor(all, new DefaultHttpContext());
        using var second = new TransferMonitor(all, new DefaultHttpContext());
        first.OnArrived(8 * Mib);
        second.OnArrived(32 * Mib);

        Assert.Equal("BUSY", ApiErrors.CodeOf(Assert.Throws<RpcException>(() => first.OnArrived(9 * Mib))));

        second.OnArrived(100 * Mib);
        Assert.Equal(100 * Mib, second.Bytes);
        Assert.Equal("NOT_ENOUGH_MEMORY", ApiErrors.CodeOf(Assert.Throws<RpcException>(() => second.OnArrived(101 * Mib))));
    }

    [Fact]
    public void An_application_rejects_only_requests_that_could_fill_its_heap()
    {
        var all = new LargeRequestLimiter(new MemoryShares(96 * Mib), heapBytes: 96 * Mib) { IsInApplication = true };
        using var first = new TransferMonitor(all, new DefaultHttpContext());
        using var second = new TransferMonitor(all, new DefaultHttpContext());
        first.OnArrived(31 * Mib);
        second.OnArrived(Mib);

        first.OnArrived(32 * Mib);

        Assert.Equal("BUSY", ApiErrors.CodeOf(Assert.Throws<RpcException>(() => second.OnArrived(2 * Mib))));
        Assert.Contains("a third", Assert.Throws<RpcException>(() => first.OnArrived(33 * Mib)).Message);
    }

    private static async Task<TcpClient> BeginRequestAsync(Uri node, int bytes)
    {
        var client = new TcpClient();
        await client.ConnectAsync(node.Host, node.Port);
        var head = $"POST /v1/workflows HTTP/1.1\r\nHost: {node.Authority}\r\nContent-Type: application/yaml\r\n"
            + $"Content-Length: {4 * bytes}\r\n\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head + new string(' ', bytes)));
        return client;
    }

    private static async Task KeepSendingAsync(TcpClient client, CancellationToken done)
    {
        for (; !done.IsCancellationRequested; await Task.Delay(250, CancellationToken.None))
            await client.GetStream().WriteAsync(new byte[48 << 10], CancellationToken.None);
    }

    private static string InputOf(int bytes) => $"\"{new string('x', bytes)}\"";

    private static async Task<string> ByGrpcAsync(GrpcChannel channel, int bytes)
    {
        try
        {
            await new V1.Workflows.WorkflowsClient(channel).SubmitWorkflowAsync(new SubmitWorkflowRequest { Document = Echo, InputJson = InputOf(bytes) });
            return Accepted;
        }
        catch (RpcException refusal)
        {
            return ApiErrors.CodeOf(refusal);
        }
    }

    private static async Task<string?> ByHttpAsync(HttpClient http, int bytes)
    {
        using var answer = await http.PostAsJsonAsync("v1/workflows", new { document = Echo, input_json = InputOf(bytes) });
        return answer.IsSuccessStatusCode ? Accepted : (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("code").GetString();
    }
}
