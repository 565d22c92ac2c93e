using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Tests.Workers.Http;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

public sealed class GrantTests
{
    private const string OfWorker = "{ tasks: [{ id: a, tool: 'shop:one' }], output: '$OUTPUT[a]' }";

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Programs_and_inner_addresses_need_their_grant_also_after_another_has_used_the_host()
    {
        // The node that is asked runs nothing, so the grant has to travel.
        await using var cluster = await StartAsync(2, static options =>
            options with { AllowShell = true, HttpAllow = [IPNetwork.Parse("127.0.0.1/32")], Slots = options.Name == "n0" ? 0 : 4 });
        await using var inner = await HttpServer.StartAsync(static context => context.Response.WriteAsync("inside"));
        var (granted, plain) = (cluster.Client(Token("submit@a shell:exec http:private")), cluster.Client(Token("submit@b")));
        const string Shell = "tasks: [{ id: a, tool: 'shell:exec', arguments: { argv: [env] } }]";
        var fetch = $$"""
            tasks:
              - { id: a, tool: 'builtin:echo', arguments: { value: '{{inner.Url()}}' } }
              - { id: b, tool: 'http:get', arguments: { url: '$OUTPUT[a]' } }
            """;

        Assert.Equal("PERMISSION_DENIED", await RefusalAsync(plain.SubmitAsync(new() { Document = Shell, Namespace = "b" })));
        Assert.Equal(V1.WorkflowState.Succeeded, (await granted.RunAsync(new() { Document = Shell, Namespace = "a" })).State);
        for (var round = 1; round <= 6; round++)
        {
            Assert.Equal(V1.WorkflowState.Succeeded, (await granted.RunAsync(new() { Document = fetch, Namespace = "a" })).State);
            Assert.Contains(
                "grant http:private", (await plain.RunAsync(new() { Document = fetch, Namespace = "b" })).Tasks[1].Error.Message);
            Assert.Equal(round, inner.Requests);
        }
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Each_entry_of_a_batch_is_judged_by_its_token_also_a_document_that_the_node_has_read_for_another()
    {
        await using var cluster = await StartAsync(1, static options => options with { AllowShell = true });
        const string Shell = "tasks: [{ id: a, tool: 'shell:exec', arguments: { argv: [env] } }]";
        await cluster.Client(Token()).SubmitAsync(new() { Document = Shell, Namespace = "a" });
        var batch = cluster.Client(Token("submit@a")).NewBatch();
        batch.Enqueue(new() { Document = Shell, Namespace = "a" });
        batch.Enqueue(new() { Document = Echo, Namespace = "a" });
        batch.Enqueue(new() { Document = Echo, Namespace = "b" });

        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;

        Assert.Equal(["PERMISSION_DENIED", null, "PERMISSION_DENIED"], results.Select(static result => result.Error?.Code));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_entries_of_a_batch_count_toward_the_rate_of_its_token()
    {
        await using var cluster = await StartAsync(1, static options => options with { CallsPerSecond = 2 });
        var batch = cluster.Client(Token("submit")).NewBatch();
        while (batch.Count < 300) batch.Enqueue(new() { Document = Echo });

        var failure = await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync());
        var codes = failure.Results.CountBy(static result => result.Error?.Code ?? "OK").ToDictionary();

        Assert.Equal(["OK", "RATE_LIMITED"], codes.Keys.Order());
        Assert.InRange(codes["OK"], 3, 150);
    }

    [Fact]
    public async Task A_batch_counts_only_its_jobs_and_suggests_a_key_for_each()
    {
        // A token may make two seconds' worth of calls at once.
        await using var cluster = await StartAsync(1, static options => options with { CallsPerSecond = 2 });
        var job = new V1.EnqueueJobRequest { Handler = "shop:one", SuggestKey = true };
        var request = new V1.EnqueueJobsRequest { Jobs = { Enumerable.Repeat(job, 4) } };

        var response = await cluster.Client(Token("submit shop:*")).Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).EnqueueJobsAsync(request, call), TimeSpan.Zero, default);

        Assert.All(response.Answers, static answer => Assert.Null(answer.Error));
        Assert.Equal(4, response.Answers.DistinctBy(static answer => answer.Submitted.SuggestedKey).Count());
    }

    [Theory, InlineData("submit shop:*"), InlineData("serve=other")]
    public async Task A_rejected_worker_is_told_which_pool_its_token_lacks(string grants)
    {
        await using var cluster = await StartAsync(1);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimClient(options => options.Token = Token(grants))
            .AddSwimWorker($"{cluster.Address()}").AddTask("shop:one", static () => 1);
        using var worker = builder.Build();
        await worker.StartAsync();

        var state = worker.Services.GetRequiredService<Swim.Client.Handlers.WorkerState>();
        await UntilAsync(
            () => $"{state.CheckHealthAsync(new()).Result.Description}".Contains("needs the grant serve=shop,", StringComparison.Ordinal));
        Assert.Empty((await cluster.Client(Token()).WorkersAsync()).Groups);
        await worker.StopAsync();
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_worker_serves_only_its_pools_and_a_submitter_uses_only_the_granted_ones()
    {
        await using var cluster = await StartAsync(1);
        await File.WriteAllTextAsync(cluster.Folder["token"], Token("serve=other"));
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimClient(options => options.TokenFile = cluster.Folder["token"])
            .AddSwimWorker($"{cluster.Address()}").AddTask("shop:one", static () => 1);
        using var worker = builder.Build();
        await worker.StartAsync();
        await UntilAsync(() => cluster[0].Parts.Counters["denied_permission_denied"] > 0);
        Assert.Empty((await cluster.Client(Token()).WorkersAsync()).Groups);

        await File.WriteAllTextAsync(cluster.Folder["token"], Token("serve=shop"));
        var request = new V1.SubmitWorkflowRequest { Document = OfWorker, Format = "yaml" };
        Assert.Equal("1", (await cluster.Client(Token("submit shop:*")).RunAsync(request).WaitAsync(AtMost)).OutputJson);
        Assert.Equal("PERMISSION_DENIED", await RefusalAsync(cluster.Client(Token("submit shop:two sho:* serve=shop")).RunAsync(request)));
        await worker.StopAsync();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_application_closes_its_node_and_keeps_its_own_client_and_its_own_users()
    {
        await using var cluster = await StartAsync(1);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddSwimNode(node =>
        {
            (node.Data, node.GrpcPort, node.Join) = (cluster.Folder["app"], 0, cluster[0].Parts.Security!.NewJoinToken());
            node.Node = static options => options with { CheckpointMib = 1, CallsPerSecond = 1 };
        }).AddTask("shop:one", static () => 1);
        await using var app = builder.Build();
        app.Use(static (HttpContext http, RequestDelegate next) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "clerk")], "test"));
            return next(http);
        });
        app.MapSwim().AllowAnonymous();
        await app.StartAsync();
        var (client, node) =
            (app.Services.GetRequiredService<SwimClient>(), await app.Services.GetRequiredService<Embedding.EmbeddedNode>().Parts);
        await UntilAsync(() => node.State.PlansAmong == 2);

        using var posted =
            await cluster.Http().PostAsync($"{app.Urls.First()}/swim/v1/workflows", new StringContent(OfWorker, null, "application/yaml"));
        var run = await client.WaitAsync(Path.GetFileName($"{posted.Headers.Location}")).WaitAsync(AtMost);
        Assert.Equal(("1", "clerk"), (run.OutputJson, run.SubmittedBy));
        Assert.Equal("application", (await client.RunAsync(new() { Document = Echo })).SubmittedBy);
        Assert.Equal(("on", 0), ((await client.StatusAsync()).Tls, node.Counters["denied_rate_limited"]));
        Assert.Contains("\"name\":\"clerk\"", await File.ReadAllTextAsync(cluster.Folder["app/audit.jsonl"]));
        await app.StopAsync();
    }

    [Theory]
    [InlineData("mounted/", true)]
    [InlineData("swim-data", true)]
    [InlineData("env:SWIM_", true)]
    [InlineData("mounted/app", false)]
    [InlineData("env:SWIM_SECRET_", false)]
    public void The_secrets_of_workflows_cannot_include_those_of_the_cluster(string secrets, bool isRefused) => Assert.Equal(
        isRefused, new NodeOptions { Tls = TlsMode.On, KeysFile = "mounted/keys", Secrets = secrets }.Validate()
            .Any(static fault => fault.Contains("workflows", StringComparison.Ordinal)));

    [Theory]
    [InlineData("", "is not a role")]
    [InlineData("shell:exec", "is not a role")]
    [InlineData("submit@", "namespace is missing")]
    [InlineData("submit@a, b", "namespace is missing")]
    [InlineData("submit@*", "leave out '@'")]
    [InlineData("admin@a", "whole cluster")]
    [InlineData("read submit", "is not a grant")]
    [InlineData("submit shell:exec,http:private", "is not a grant")]
    [InlineData("submit *:*", "is not a grant")]
    [InlineData("read retry,cancel", "is not a grant")]
    [InlineData("operate@a,mail:*", "put a space")]
    [InlineData("serve=a retry", "needs a role")]
    [InlineData("read enqueue no-enqueue", "contradict")]
    public void Grants_that_cannot_be_read_say_why_and_allow_nothing(string text, string reason)
    {
        Assert.Null(Grants.Read(text, out var fault));
        Assert.Contains(reason, fault);
        Assert.Same(Grants.None, Grants.Of(text));
    }

    [Theory]
    [InlineData("admin", "READ@a  Retry mail:*", "read@a retry mail:*", "read@a mail:*")]
    [InlineData("admin", "admin no-enqueue", "admin no-enqueue", "admin")]
    [InlineData("operate@a,b mail:* shop:pay", "admin no-enqueue", "operate@a,b no-enqueue mail:* shop:pay", "submit@a,b mail:* shop:pay")]
    [InlineData("submit@a,b mail:* shop:pay", "operate@b,c mail:send shop:*", "submit@b shop:pay mail:send", "submit@b shop:pay mail:send")]
    [InlineData("submit serve=*", "read signal delete serve=mail", "read approve signal serve=mail", "read serve=mail")]
    [InlineData("submit@a", "submit@b", "none", "none")]
    public void Two_grants_together_allow_only_what_each_allows(string token, string user, string shared, string stored)
    {
        var both = Grants.Of(token).Intersect(Grants.Of(user));

        Assert.Equal((shared, stored), (both.ToString(), both.StoredText));
        Assert.Equal(shared, Grants.Of(shared).ToString());
    }
}
