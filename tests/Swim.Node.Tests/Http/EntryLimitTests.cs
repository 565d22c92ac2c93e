using System.Net;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Node.Calls;
using Xunit;

namespace Swim.Node.Tests.Http;

/// <summary>A request with too many entries is rejected before they become objects, in gRPC and in HTTP.</summary>
public sealed class EntryLimitTests(LiveNode node) : IClassFixture<LiveNode>
{
    private const int Many = EntryLimits.TotalMax + 1;

    // Each entry is given in hexadecimal: a tag, and an empty or zero value.
    [Theory]
    [InlineData("Workflows", "EnqueueJobs", "0a00", 1_000)]
    [InlineData("Workflows", "SubmitWorkflows", "0a00", 1_000)]
    [InlineData("Workflows", "EnqueueJob", "aa0100", 250_000)] // aliases
    [InlineData("Workflows", "SubmitWorkflow", "4a00", 250_000)] // labels
    [InlineData("Workflows", "ListWorkflows", "22020101", 250_000)] // packed states
    [InlineData("Workflows", "GetWorkflow", "0800", 250_000)] // a string field as a number
    [InlineData("Schedules", "CreateSchedule", "6200", 250_000)] // documents
    [InlineData("Namespaces", "ListNamespaces", "fa7f00", 250_000)] // an unknown field
    [InlineData("Cluster", "GetMembers", "fa7f00", 250_000)]
    public async Task A_call_is_rejected_at_its_limit(string service, string method, string entry, int limit)
    {
        var rejection = await Assert.ThrowsAsync<RpcException>(() => CallAsync(service, method, Repeat(entry, Many)));

        Assert.Equal(StatusCode.InvalidArgument, rejection.StatusCode);
        Assert.Contains($"too many entries; the limit is {limit}.", rejection.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_of_a_worker_is_rejected_at_its_limit()
    {
        using var channel = Connect();
        using var stream = new V1.Workers.WorkersClient(channel).Connect();

        await stream.RequestStream.WriteAsync(new() { Hello = new() { Capabilities = { Enumerable.Repeat("", Many) } } });
        var rejection = await Assert.ThrowsAsync<RpcException>(() => stream.ResponseStream.MoveNext());

        Assert.Contains("too many entries", rejection.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/batches", """{"entries":[""", "{}", "]}", 1_000)]
    [InlineData("/v1/batches", """{"entries":[{"request":{"aliases":[""", "\"\"", "]}}]}", 250_000)]
    [InlineData("/v1/job-batches", """{"jobs":[""", "{}", "]}", 1_000)]
    [InlineData("/v1/job-batches", """{"jobs":[{"aliases":[""", "\"\"", "]}]}", 10_000)]
    [InlineData("/v1/jobs", """{"handler":"a:b","aliases":[""", "\"\"", "]}", 10_000)]
    [InlineData("/v1/workflows", """{"document":"","aliases":[""", "\"\"", "]}", 10_000)]
    public async Task A_request_in_JSON_is_rejected_at_its_limit(string path, string start, string entry, string end, int limit)
    {
        using var response = await node.PostAsync(path, start + string.Join(',', Enumerable.Repeat(entry, Many)) + end, "application/json");

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains($"the limit is {limit}.", (string)(await LiveNode.JsonAsync(response))["message"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_values_in_the_arguments_of_a_job_are_no_entries()
    {
        var arguments = $"{{\"ids\":[{string.Join(',', Enumerable.Range(0, 20_000))}]}}";

        using var response = await node.PostAsync("/v1/jobs", $"{{\"handler\":\"a:b\",\"arguments\":{arguments}}}", "application/json");

        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
    }

    [Fact]
    public async Task The_aliases_of_a_job_without_a_key_are_limited_too()
    {
        using var channel = Connect();
        var job = new V1.EnqueueJobRequest { Handler = "a:b", Aliases = { Enumerable.Repeat("a:c", 65) } };

        var rejection = await Assert.ThrowsAsync<RpcException>(
            () => new V1.Workflows.WorkflowsClient(channel).EnqueueJobAsync(job).ResponseAsync);

        Assert.Equal("There are 65 aliases; the limit is 64.", rejection.Status.Detail);
    }

    [Fact]
    public void The_largest_valid_batch_fits_and_one_more_job_does_not()
    {
        var job = new V1.EnqueueJobRequest { Handler = "a:b", DelayMs = -1, Aliases = { Names(64).Keys } };
        job.Labels.Add(Names(32));
        job.Headers.Add(Names(64));
        var batch = new V1.EnqueueJobsRequest { Jobs = { Enumerable.Repeat(job, EntryLimits.BatchMax) } };

        Assert.Null(Check(batch.ToByteArray(), V1.EnqueueJobsRequest.Descriptor));
        batch.Jobs.Add(job);
        Assert.Contains("The batch has", Check(batch.ToByteArray(), V1.EnqueueJobsRequest.Descriptor), StringComparison.Ordinal);

        static Dictionary<string, string> Names(int count) =>
            Enumerable.Range(0, count).ToDictionary(static at => $"a:{at}", static _ => "x");
    }

    [Theory]
    [InlineData("0a7f")] // a message that is longer than the rest
    [InlineData("0a")]
    [InlineData("0b")] // a group
    [InlineData("09")] // eight missing bytes
    [InlineData("ffffffffffffffffffffff")]
    public void A_malformed_end_does_not_hide_entries(string end) => Assert.Equal(
        "The request is not a valid protobuf message.",
        Check([.. Repeat("fa7f00", 1_000), .. Convert.FromHexString(end)], V1.EnqueueJobsRequest.Descriptor));

    private static byte[] Repeat(string hex, int count) => Convert.FromHexString(string.Concat(Enumerable.Repeat(hex, count)));

    private static string? Check(byte[] request, MessageDescriptor type) =>
        Record.Exception(() => EntryLimits.Check(new(request), () => type)) is { } failure
            ? Assert.IsType<RpcException>(failure).Status.Detail
            : null;

    private GrpcChannel Connect() => GrpcChannel.ForAddress(
        $"http://127.0.0.1:{node.Host.GrpcPort}",
        new() { HttpHandler = new SocketsHttpHandler { UseProxy = false }, DisposeHttpClient = true });

    private async Task CallAsync(string service, string method, byte[] request)
    {
        using var channel = Connect();
        var bytes = Marshallers.Create<byte[]>(static message => message, static message => message);
        var call = new Method<byte[], byte[]>(MethodType.Unary, $"swim.v1.{service}", method, bytes, bytes);
        await channel.CreateCallInvoker().AsyncUnaryCall(call, null, default, request);
    }
}
