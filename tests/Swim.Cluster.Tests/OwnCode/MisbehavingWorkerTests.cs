using Grpc.Core;
using Grpc.Net.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>A worker breaks the protocol. After each test, one that keeps to it still runs a task at its first attempt.</summary>
public sealed class MisbehavingWorkerTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private TestApp _good = null!;
    private GrpcChannel _channel = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1);
        _good = await TestApp.WorkerAsync(static swim => swim.AddTask("good:task", static () => 1), _cluster.Address(0));
        _channel = GrpcChannel.ForAddress(_cluster.Address(0).Uri);
    }

    public async Task DisposeAsync()
    {
        await RunGoodAsync();
        _channel.Dispose();
        await _good.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("", "bad", "ID must have")]
    [InlineData("w", "builtin", "cannot be a pool")]
    [InlineData("w", "a b", "cannot be a pool")]
    public async Task A_wrong_hello_is_refused_with_its_fault(string id, string pool, string fault)
    {
        using var call = await ConnectAsync(id, pool);

        Assert.Contains(fault, (await EndOfAsync(call)).Detail);
    }

    [Fact]
    public async Task Tokens_that_are_unknown_or_of_another_worker_or_stale_change_nothing()
    {
        using var holder = await ConnectAsync("holder");
        var run = await _good.Client.StartAsync(TestApp.One("bad:task"));
        var token = (await NextAsync(holder)).Token;
        using var other = await ConnectAsync("other", "bad", "nonsense", token);
        await other.RequestStream.WriteAsync(new WorkerMessage { Token = token, OutputJson = "666" });
        foreach (var released in new[] { "nonsense", token, token })
            Assert.Equal(new() { Token = released, Release = true }, await NextAsync(other));
        await holder.RequestStream.WriteAsync(new WorkerMessage { Token = token, OutputJson = "1" });
        Assert.True((await NextAsync(holder)).Release);

        using var late = await ConnectAsync("late", "bad", token);
        Assert.Equal("CANCELLED", (await NextAsync(late)).Cancel);
        await late.RequestStream.WriteAsync(new WorkerMessage { Token = token, OutputJson = "666" });
        Assert.True((await NextAsync(late)).Release);

        Assert.Equal("1", (await TestApp.EndOfAsync(run)).OutputJson);
    }

    [Theory]
    [InlineData(3 << 20, "\"", "RESULT_TOO_LARGE")]
    [InlineData(3, "", "INVALID_RESULT")]
    public async Task A_bad_output_fails_its_own_task(int length, string quote, string code)
    {
        using var call = await ConnectAsync("w");
        var run = await _good.Client.StartAsync(TestApp.One("bad:task"));

        await call.RequestStream.WriteAsync(
            new() { Token = (await NextAsync(call)).Token, OutputJson = quote + new string('x', length) + quote });

        Assert.Equal(code, (await TestApp.EndOfAsync(run)).Error.Code);
    }

    [Fact]
    public async Task A_message_of_100_MB_ends_its_own_stream()
    {
        using var call = await ConnectAsync("w");
        await call.ResponseStream.MoveNext();

        // The write may never complete once the node has reset the stream.
        _ = call.RequestStream.WriteAsync(new WorkerMessage { OutputJson = new string('1', 100 << 20) });

        Assert.Equal(StatusCode.ResourceExhausted, (await EndOfAsync(call)).StatusCode);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_worker_without_heartbeats_costs_one_attempt()
    {
        using var call = await ConnectAsync("silent");
        var run = await _good.Client.StartAsync(TestApp.One("bad:task"));
        await NextAsync(call);
        await using var other = await TestApp.WorkerAsync(static swim => swim.AddTask("bad:task", static () => 2), _cluster.Address(0));

        Assert.Contains("heartbeat", (await EndOfAsync(call)).Detail);

        var task = await TestApp.EndOfAsync(run);
        Assert.Equal(("2", 2, "WORKER_LOST"), (task.OutputJson, task.Attempt, task.Attempts[0].Error.Code));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_thousand_reconnects_take_no_task_and_leave_nothing()
    {
        for (var round = 0; round < 1_000; round++)
        {
            using var call = await ConnectAsync($"w{round}", "good");
            await call.ResponseStream.MoveNext();
            if (round % 50 == 0) await RunGoodAsync();
        }

        await TestCluster.UntilAsync("one is left", async () => (await _good.Client.WorkersAsync()).Groups is [{ Workers: 1 }]);
    }

    // Answers pings meanwhile.
    private static async Task<NodeMessage> NextAsync(AsyncDuplexStreamingCall<WorkerMessage, NodeMessage> call)
    {
        while (await call.ResponseStream.MoveNext() && call.ResponseStream.Current.Ping is not null)
            await call.RequestStream.WriteAsync(new WorkerMessage { Heartbeat = true });
        return call.ResponseStream.Current;
    }

    private static async Task<Status> EndOfAsync(AsyncDuplexStreamingCall<WorkerMessage, NodeMessage> call) =>
        (await Assert.ThrowsAsync<RpcException>(async () => await call.ResponseStream.ReadAllAsync().CountAsync())).Status;

    private async Task RunGoodAsync()
    {
        var task = await _good.RunAsync("good:task");
        Assert.Equal(("1", 1), (task.OutputJson, task.Attempt));
    }

    private async Task<AsyncDuplexStreamingCall<WorkerMessage, NodeMessage>> ConnectAsync(
        string id, string pool = "bad", params string[] tokens)
    {
        var call = new Workers.WorkersClient(_channel).Connect(deadline: DateTime.UtcNow + TestApp.Patience);
        var served = new WorkerPool { Name = pool, Slots = 4, Tasks = { new WorkerTask { Name = "task" } } };
        await call.RequestStream.WriteAsync(
            new WorkerMessage { Hello = new() { WorkerId = id, Pools = { served }, Tokens = { tokens } } });
        return call;
    }
}
