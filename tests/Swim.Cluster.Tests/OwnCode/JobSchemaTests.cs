using Grpc.Core;
using Grpc.Net.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>A job's document only refers to its arguments, so their values are validated apart from its cached template.</summary>
public sealed class JobSchemaTests
{
    private const string Schema = """{"properties": {"to": {"type": "string", "pattern": "@"}}, "required": ["to"]}""";

    [Fact]
    public async Task A_job_whose_values_violate_the_schema_of_its_worker_is_rejected()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var channel = GrpcChannel.ForAddress(cluster.Address(0).Uri);
        using var call = new Workers.WorkersClient(channel).Connect(deadline: DateTime.UtcNow + TestApp.Patience);
        var pool = new WorkerPool { Name = "mail", Slots = 1, Tasks = { new WorkerTask { Name = "send", InputSchemaJson = Schema } } };
        await call.RequestStream.WriteAsync(new WorkerMessage { Hello = new WorkerHello { WorkerId = "w", Pools = { pool } } });
        var workflows = new Workflows.WorkflowsClient(channel);
        await EnqueueAsync("""{"to": "a@example.com"}""");
        while (await call.ResponseStream.MoveNext() && call.ResponseStream.Current.Assignment is null)
            await call.RequestStream.WriteAsync(new WorkerMessage { Heartbeat = true });

        Assert.NotEmpty((await EnqueueAsync("""{"to": "$INPUT.b@example.com"}""")).WorkflowId);
        foreach (var (arguments, reason) in new[] { ("""{"to": 5}""", "'to' must be a string"), ("""{"to": "a"}""", "'to' must match @") })
        {
            var rejection = await Assert.ThrowsAsync<RpcException>(() => EnqueueAsync(arguments));
            Assert.Equal(StatusCode.InvalidArgument, rejection.StatusCode);
            Assert.Contains(reason, rejection.Status.Detail);
        }

        Task<SubmitWorkflowResponse> EnqueueAsync(string arguments) =>
            workflows.EnqueueJobAsync(new() { Handler = "mail:send", ArgumentsJson = arguments }).ResponseAsync;
    }
}
