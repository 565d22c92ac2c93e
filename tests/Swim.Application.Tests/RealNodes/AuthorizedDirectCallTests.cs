using System.Text.Json;
using Grpc.Core;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Api.Local;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.RealNodes;

/// <summary>With TLS, the application's own calls still take the direct path, and keep their identity and their audit lines.</summary>
[Trait("Speed", "Slow")]
public sealed class AuthorizedDirectCallTests
{
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";

    [Fact]
    public async Task A_call_that_waits_and_each_entry_of_a_batch_are_audited_or_else_rejected()
    {
        var folder = Directory.CreateTempSubdirectory("swim-audit-");
        var audit = Path.Combine(folder.FullName, "audit.jsonl");
        await using var app = await TestApp.NodeAsync(static _ => { }, null, "Swim:Node:Tls=on", $"Swim:Node:Audit={audit}");
        var waited = await app.Client.SubmitAsync(new() { Document = Echo, WaitMs = 30_000 });
        var batch = app.Client.NewBatch();
        batch.Enqueue(new() { Document = Echo });
        var batched = Assert.Single(await batch.SubmitAsync()).Workflow!.Id;

        Assert.Equal(("application", "application"), (waited.Ended.SubmittedBy, (await app.Client.GetAsync(batched)).SubmittedBy));
        var lines = File.ReadLines(audit).Select(static line => JsonElement.Parse(line)).ToList();
        foreach (var id in new[] { waited.WorkflowId, batched })
        {
            var end = Assert.Single(lines, line => line.TryGetProperty("subject", out var subject) && $"{subject}" == id);
            var ofCall = lines.Where(line => TextOf(line, "call") == TextOf(end, "call"));
            Assert.Equal(
                ["application 127.0.0.1 SubmitWorkflow BEGUN", "application 127.0.0.1 SubmitWorkflow OK"],
                ofCall.Select(static line => TextOf(line, "name", "address", "method", "result")));
        }

        folder.Delete(recursive: true);
        var rejection = await Assert.ThrowsAsync<RpcException>(
            () => InvokerOf(app).SubmitWorkflowAsync(new() { Document = Echo }).ResponseAsync);
        Assert.Contains("cannot write its audit trail", rejection.Message);
        Assert.Equal(2, (await app.Client.ListAsync(new())).Workflows.Count);
    }

    [Fact]
    public async Task Authorizing_a_call_allocates_little()
    {
        var (plain, withTls) = (await AllocatedAsync("Swim:Node:Tls=off"), await AllocatedAsync("Swim:Node:Tls=on", "Swim:Node:Audit=off"));
        Assert.InRange(withTls, 1, plain + 1_000);

        static async Task<long> AllocatedAsync(params string[] settings)
        {
            await using var app = await TestApp.NodeAsync(static _ => { }, null, settings);
            var id = (await app.Client.SubmitAsync(new() { Document = "tasks: [{ id: a, wait_for: { delay: 1d } }]" })).WorkflowId;
            var (client, least) = (InvokerOf(app), long.MaxValue);
            for (var round = 0; round < 10; round++)
            {
                var before = GC.GetAllocatedBytesForCurrentThread();
                using var call = client.GetWorkflowAsync(new() { WorkflowId = id, WaitMs = 30_000 });
                least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            }

            return least;
        }
    }

    private static V1.Workflows.WorkflowsClient InvokerOf(TestApp app) =>
        new(new LocalInvoker(app.Web.Services.GetRequiredService<EmbeddedNode>().Started!.Parts, default));

    private static string TextOf(JsonElement line, params string[] names) =>
        string.Join(' ', names.Select(name => line.GetProperty(name)));
}
