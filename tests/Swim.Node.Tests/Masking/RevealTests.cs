using Microsoft.AspNetCore.Builder;
using Swim.Client;
using Swim.Client.Workflows.Journals;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Grpc;
using Swim.Node.Tests.Security;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Masking;

/// <summary>Reads a marked value as callers with and without the grant to reveal it. None of them asks for masking.</summary>
public sealed class RevealTests
{
    private static readonly string[] Paths = ["", "/input", "/input?task_id=t", "/logs?task_id=t", "/watch"];

    private readonly string _marker = $"m{Guid.NewGuid():N}";

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_token_gets_real_values_with_the_role_submit_or_the_action_reveal()
    {
        await using var cluster = await StartAsync(1);
        var id = await RunAsync(cluster.Client(Token()));

        foreach (var (grants, reveals) in new[] { ("read", false), ("read enqueue retry", false), ("read reveal", true), ("submit", true) })
        {
            await AssertRevealsAsync(grants, cluster.Http(Token(grants)), $"/v1/workflows/{id}", reveals);
            var result = cluster.Client(Token(grants)).Workflow(id).ResultAsync<Dictionary<string, string>>();
            if (reveals) Assert.Equal(_marker, (await result)!["pin"]);
            else Assert.Equal("VALUE_MASKED", (await Assert.ThrowsAsync<SwimException>(() => result)).Code);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_reader_is_denied_only_the_journal_of_a_run_with_marks()
    {
        await using var cluster = await StartAsync(1);
        var (admin, reader) = (cluster.Client(Token()), cluster.Client(Token("read")));
        var request = new V1.SubmitWorkflowRequest { Document = "tasks: [{ id: swim-job, tool: 'a:method', replay: true }]" };
        var plain = await admin.StartAsync(request);
        var marked = await admin.StartAsync(new V1.SubmitWorkflowRequest(request) { Headers = { ["swim-sensitive"] = "pin" } });

        await JournalDownloader.ReadAsync(reader, "default", plain.Id, default);
        await JournalDownloader.ReadAsync(cluster.Client(Token("read reveal")), "default", marked.Id, default);
        var denial = await Assert.ThrowsAsync<SwimException>(() => JournalDownloader.ReadAsync(reader, "default", marked.Id, default));
        Assert.Contains("the action reveal", denial.Message);
    }

    [Theory]
    [MemberData(nameof(AccessMatrixTests.Hostings), MemberType = typeof(AccessMatrixTests))]
    [Trait("Speed", "Long")]
    public async Task A_user_of_MapSwim_gets_real_values_only_if_the_rights_name_reveal(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, static app =>
        {
            MappedSite.MapWithRights(app);
            app.MapSwim("/policy").RequireAuthorization("operators");
        });
        var id = await RunAsync(site.Client);

        await AssertRevealsAsync("policy", site.As("name=oz", "group=operators"), $"/policy/v1/workflows/{id}", reveals: false);
        foreach (var rights in (string[])["read", "admin", "read reveal"])
            await AssertRevealsAsync(rights, site.With(rights), $"/swim/v1/workflows/{id}", rights.Contains("reveal"));
    }

    // Only these two services are intercepted over gRPC.
    [Fact]
    public void No_other_service_returns_JSON_to_users_except_a_journal() => Assert.Equal(
        ["GetJournal"],
        ApiMethods.All.Where(static method => method.Audience is Audience.Users or Audience.UsersAndNodes)
            .Select(static method => method.Descriptor)
            .Where(static method => method.Service.Name is not ("Workflows" or "Schedules") && ResponseMasker.HasJson(method.OutputType))
            .Select(static method => method.Name));

    private async Task<string> RunAsync(SwimClient client)
    {
        var run = await client.StartAsync(new V1.SubmitWorkflowRequest
        {
            Document = "{ tasks: [{ id: t, tool: 'builtin:echo', arguments: { value: $INPUT } }], output: '$OUTPUT[t]' }",
            InputJson = $$"""{"pin":"{{_marker}}"}""",
            Headers = { ["swim-sensitive"] = "pin" },
        });
        await run.EndAsync().WaitAsync(MaskingNode.Timeout);
        return run.Id;
    }

    private async Task AssertRevealsAsync(string caller, HttpClient http, string run, bool reveals)
    {
        foreach (var path in Paths)
        {
            var body = (await http.GetStringAsync(run + path)).Replace(" ", "");
            Assert.Equal((caller, path, reveals, !reveals), (caller, path, body.Contains(_marker), body.Contains("masked\":true")));
        }
    }
}
