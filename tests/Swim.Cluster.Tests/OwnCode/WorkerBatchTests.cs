using Grpc.Core;
using Grpc.Net.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>Several attempts share a message of the worker's stream.</summary>
public sealed class WorkerBatchTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private GrpcChannel _channel = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1);
        _channel = GrpcChannel.ForAddress(_cluster.Address(0).Uri);
    }

    public async Task DisposeAsync()
    {
        _channel.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(true, 1, 500)]
    [InlineData(false, 1_000, 1_000)]
    public async Task Messages_keep_their_order_and_are_batched_only_on_request(bool acceptsBatches, int messagesMin, int messagesMax)
    {
        // The node releases each token that it doesn't know.
        string[] tokens = [.. Enumerable.Range(0, 1_000).Select(static _ => Guid.NewGuid().ToString("N"))];
        using var call = await ConnectAsync(acceptsBatches, tokens);

        var (released, messages) = await ReadAsync(call, tokens.Length);

        Assert.Equal(tokens.Select(static token => new NodeMessage { Token = token, Release = true }), released);
        Assert.InRange(messages, messagesMin, messagesMax);
    }

    [Fact]
    public async Task Each_output_of_a_message_ends_its_own_attempt()
    {
        using var call = await ConnectAsync(acceptsBatches: true, []);
        var workflows = new Workflows.WorkflowsClient(_channel);
        for (var job = 0; job < 3; job++) await workflows.EnqueueJobAsync(new() { Handler = "mail:send", Attempts = 1 });
        var (assigned, _) = await ReadAsync(call, 3);

        string[] texts = ["1", "not JSON", "3"];
        var outputs = assigned.Zip(texts, static (attempt, text) => new AttemptOutput { Token = attempt.Token, OutputJson = text });
        await call.RequestStream.WriteAsync(new WorkerMessage { Outputs = new() { Outputs = { outputs } } });

        var jobs = await Task.WhenAll(assigned.Select(attempt =>
            workflows.GetWorkflowAsync(new() { WorkflowId = attempt.Assignment.WorkflowId, WaitMs = 30_000 }).ResponseAsync));
        Assert.Equal(["1", "INVALID_RESULT", "3"], jobs.Select(static job => job.Tasks[0].Error?.Code ?? job.OutputJson));
    }

    // Answers pings meanwhile. Also returns the number of stream messages that contained the parts.
    private static async Task<(List<NodeMessage> Parts, int Messages)> ReadAsync(
        AsyncDuplexStreamingCall<WorkerMessage, NodeMessage> call, int count)
    {
        var (parts, messages) = (new List<NodeMessage>(), 0);
        while (parts.Count < count && await call.ResponseStream.MoveNext())
        {
            var message = call.ResponseStream.Current;
            if (message.Ping is null) messages++;
            foreach (var part in message.Batch?.Messages ?? [message])
            {
                if (part.Ping is null) parts.Add(part);
                else await call.RequestStream.WriteAsync(new WorkerMessage { Heartbeat = true });
                Assert.True(part.Ping?.SupportsOutputs ?? true);
            }
        }

        return (parts, messages);
    }

    private async Task<AsyncDuplexStreamingCall<WorkerMessage, NodeMessage>> ConnectAsync(bool acceptsBatches, string[] tokens)
    {
        var call = new Workers.WorkersClient(_channel).Connect(deadline: DateTime.UtcNow + TestApp.Patience);
        var pool = new WorkerPool { Name = "mail", Slots = 4, Tasks = { new WorkerTask { Name = "send" } } };
        var hello = new WorkerHello { WorkerId = "w", Pools = { pool }, Tokens = { tokens }, AcceptsBatches = acceptsBatches };
        await call.RequestStream.WriteAsync(new WorkerMessage { Hello = hello });
        return call;
    }
}
