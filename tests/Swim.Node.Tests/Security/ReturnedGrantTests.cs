using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Node.Tests.Workers.Http;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class ReturnedGrantTests
{
    private const string Secret = "tool: 'shop:one', arguments: { key: '$SECRET[key]' }";

    [Theory]
    [InlineData("bank:one", "tool: 'bank:one'")]
    [InlineData("shell:exec", "tasks: [{ id: deep, tool: 'shell:exec', arguments: { argv: ['true'] } }]")]
    [InlineData("http:private", "tool: 'http:get', arguments: { url: 'URL' }")]
    [InlineData("secret:key", Secret)]
    public async Task A_returned_workflow_needs_the_grant_of_both_worker_and_submitter(string grant, string task)
    {
        await using var cluster = new ClosedCluster();
        var secrets = Directory.CreateDirectory(cluster.Folder["secrets"]).FullName;
        await File.WriteAllTextAsync(cluster.Folder["secrets/key"], "open sesame");
        await cluster.StartNodeAsync(
            0, options => options with { AllowShell = true, HttpAllow = [IPNetwork.Parse("127.0.0.1/32")], Secrets = secrets });
        await using var inner = await HttpServer.StartAsync(static context => context.Response.WriteAsync("inside"));
        var returned = $"tasks: [{{ id: a, {task.Replace("URL", $"{inner.Url()}", StringComparison.Ordinal)} }}]";
        IHost[] workers =
        [
            Worker(cluster, "shop", "serve=shell serve=http serve=secret", returned),
            Worker(cluster, "trusted", $"serve=shop {grant}", returned),
            Worker(cluster, "bank", "", returned),
        ];
        await Task.WhenAll(workers.Select(static worker => worker.StartAsync()));

        var refusal = (await RunAsync("admin", "shop", Secret)).Tasks[0].Error;
        Assert.Equal(("INVALID_WORKFLOW", 0), (refusal.Code, inner.Requests));
        Assert.Contains($"the grant {grant} for the worker", refusal.Message);
        Assert.Single(cluster.Audit(), static line => $"{line["subject"]} {line["result"]}" == "shop PERMISSION_DENIED");
        Assert.Equal(V1.WorkflowState.Succeeded, (await RunAsync("admin", "trusted", Secret)).State);
        Assert.Equal(V1.TaskState.Failed, (await RunAsync("submit trusted:* shop:*", "trusted", "tool: 'shop:one'")).Tasks[0].State);
        await Task.WhenAll(workers.Select(static worker => worker.StopAsync()));

        Task<V1.Workflow> RunAsync(string grants, string pool, string other) => cluster.Client(Token(grants))
            .RunAsync(new() { Document = $"tasks: [{{ id: a, tool: '{pool}:decide' }}, {{ id: b, {other} }}]" }).WaitAsync(AtMost);
    }

    private static IHost Worker(ClosedCluster cluster, string pool, string grants, string returned)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimClient(options => options.Token = Token($"serve={pool} {grants}")).AddSwimWorker($"{cluster.Address()}")
            .AddTask($"{pool}:one", static (System.Text.Json.JsonElement _) => 1)
            .AddTask($"{pool}:decide", () => TaskResult.Workflow<int>(returned));
        return cluster.Own(builder.Build());
    }
}
