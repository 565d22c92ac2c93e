using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HostFiltering;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.V1;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Security;

/// <summary>The rights and names of the users of <c>MapSwim</c>.</summary>
[Trait("Speed", "Slow")]
public sealed class UserRightsTests
{
    private const string Approval =
        "tasks: [{ id: review, wait_for: { event: approval } }, { id: other, wait_for: { event: go } }]\noutput: $OUTPUT[review]";

    private static readonly Dictionary<string, Action<WebApplication>> Mappings = new()
    {
        ["nothing"] = static app => app.MapSwim(),
        ["login"] = static app => app.MapSwim().RequireAuthorization(),
        ["login of a group"] = static app => app.MapGroup("/admin").RequireAuthorization().MapSwim(),
        ["login as a policy"] = static app => app.MapSwim().RequireAuthorization(static policy => policy.RequireAuthenticatedUser()),
        ["login to read"] = static app => app.MapSwim("/swim", changePolicy: "operators").RequireAuthorization(),
        ["login to change"] = static app => app.MapSwim("/swim", changePolicy: "login").RequireAuthorization("operators"),
        ["misspelled change policy"] = static app => app.MapSwim("/swim", changePolicy: "oprators").AllowAnonymous(),
        ["misspelled policy"] = static app => app.MapSwim().RequireAuthorization("oprators"),
        ["rights only"] = static app => app.MapSwim("/swim", static _ => "read"),
        ["overridden policy"] = static app => app.MapGroup("/public").AllowAnonymous().MapSwim().RequireAuthorization("operators"),
    };

    public static TheoryData<SiteHosting> Hostings => AccessMatrixTests.Hostings;

    [Theory]
    [InlineData("nothing", "RequireAuthorization(policy => policy.RequireRole(")]
    [InlineData("login", "only requires a login", SiteHosting.ClientWithoutTls)]
    [InlineData("login", "RequireAuthorization(policy => policy.RequireRole(")]
    [InlineData("login of a group", "only requires a login")]
    [InlineData("login as a policy", "only requires a login")]
    [InlineData("login to read", "only requires a login")]
    [InlineData("login to change", "'login' only requires a login")]
    [InlineData("misspelled change policy", "'oprators'")]
    [InlineData("misspelled policy", "'oprators'")]
    [InlineData("rights only", ").RequireAuthorization();")]
    [InlineData("overridden policy", "ignores the RequireAuthorization")]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task An_application_that_does_not_name_its_users_does_not_start(
        string mapping, string error, SiteHosting hosting = SiteHosting.EmbeddedWithoutTls)
    {
        var starting = MappedSite.StartAsync(hosting, Mappings[mapping], configure: static services =>
            services.AddAuthorizationBuilder().AddPolicy("login", static policy => policy.RequireAuthenticatedUser()));

        Assert.Contains(error, (await Assert.ThrowsAsync<InvalidOperationException>(() => starting)).Message);
    }

    [Fact]
    public async Task A_fallback_policy_counts_only_if_it_requires_more_than_a_login()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => StartWithFallbackAsync(static _ => { }));

        await using var site = await StartWithFallbackAsync(static policy => policy.RequireClaim("group", "operators"));
        Assert.Equal(HttpStatusCode.OK, (await site.As("group=operators").GetAsync("")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.As("name=cy").GetAsync("")).StatusCode);

        static Task<MappedSite> StartWithFallbackAsync(Action<AuthorizationPolicyBuilder> more) => MappedSite.StartAsync(
            SiteHosting.EmbeddedWithoutTls, Mappings["nothing"], configure: services => services.AddAuthorizationBuilder()
                .AddFallbackPolicy("fallback", policy => more(policy.RequireAuthenticatedUser())));
    }

    [Theory]
    [MemberData(nameof(Hostings))]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task An_approver_answers_only_an_awaited_approval_and_is_recorded(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, MappedSite.MapWithRights);
        var approver = site.With("read approve");
        var run = await site.Client.StartAsync(Approval);
        var page = await UntilShownAsync(approver, $"?run={run.Id}", "do=approve");
        Assert.DoesNotContain("do=signal", page);
        Assert.DoesNotContain("do=cancel", page);

        foreach (var query in new[] { "name=go", "name=approval-2", "name=approval&wait_ms=1" })
            await AssertForbiddenAsync(SignalAsync(query, new { approved = true }), "the action signal");
        foreach (var payload in new object[] { true, new { approved = "yes" }, new { approved = true, amount = 5_000 } })
            await AssertForbiddenAsync(SignalAsync("name=approval", payload), "the action signal");
        Assert.Equal(HttpStatusCode.SeeOther, (await ActAsync(approver, "approve", $"{run.Id}:approval")).StatusCode);
        await site.Client.SignalAsync(new() { WorkflowId = run.Id, Name = "go" });

        Assert.Equal("ada", $"{JsonNode.Parse((await run.EndAsync()).OutputJson)!["by"]}");
        Assert.Contains($"\"{site.RecordedAs("ada")}\"", await approver.GetStringAsync($"v1/workflows/{run.Id}/history"));
        Assert.Contains($"{site.RecordedAs("ada")}: SignalWorkflow OK", site.Audit());
        Assert.Equal(6, site.Audit().Count(line => line == $"{site.RecordedAs("ada")}: SignalWorkflow PERMISSION_DENIED"));

        Task<HttpResponseMessage> SignalAsync(string query, object payload) =>
            approver.PostAsJsonAsync($"v1/workflows/{run.Id}/signal?{query}", payload);
    }

    [Fact]
    public async Task An_approver_reaches_a_child_method_and_cannot_answer_in_the_name_of_another()
    {
        await using var site = await MappedSite.StartAsync(
            SiteHosting.EmbeddedByDefault, MappedSite.MapWithRights,
            configure: static services => services.AddSwimNode().AddWorkflows<Expenses>());
        var approver = site.With("read approve");
        var run = await site.Client.EnqueueAsync((Expenses expenses) => expenses.ClaimAsync());
        var list = await UntilShownAsync(approver, $"v1/workflows?details=true&id_prefix={run.Workflow.Id}", "\"approval\": true");
        var child = ListWorkflowsResponse.Parser.ParseJson(list).Workflows[0].Details.Waits[0].WorkflowId;

        using var response = await approver.PostAsJsonAsync($"v1/workflows/{child}/signal?name=approval", new Answer(true, "the director"));

        response.EnsureSuccessStatusCode();
        Assert.Equal("ada", await run.ResultAsync());
    }

    [Fact]
    public async Task Enqueueing_alone_does_not_replace_the_work_of_others()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedWithoutTls, MappedSite.MapWithRights);
        const string Job = "v1/workflows?idempotency_key=a&if_key_exists=IF_KEY_EXISTS_REPLACE";
        const string Schedule = "v1/schedules/report?cron=@daily&replace=true";
        var document = new { document = Approval };

        await AssertForbiddenAsync(site.With("read enqueue schedules").PostAsJsonAsync(Job, document), "the action cancel");
        await AssertForbiddenAsync(site.With("read enqueue cancel").PostAsJsonAsync(Schedule, document), "the action schedules");
        (await site.With("read enqueue cancel").PostAsJsonAsync(Job, document)).EnsureSuccessStatusCode();
        (await site.With("read enqueue schedules").PostAsJsonAsync(Schedule, document)).EnsureSuccessStatusCode();
    }

    [Theory]
    [MemberData(nameof(Hostings))]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Namespaces_and_handlers_limit_a_user_and_rejections_are_recorded(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, MappedSite.MapWithRights);
        var job = new { handler = "billing:refund", @namespace = "a", delay_ms = 3_600_000 };

        await AssertForbiddenAsync(site.With("read retry billing:*").PostAsJsonAsync("v1/jobs", job), "the action enqueue");
        await AssertForbiddenAsync(site.With("submit hooks:*").PostAsJsonAsync("v1/jobs", job), "the grant billing:refund");
        await AssertForbiddenAsync(site.With("submit@b billing:*").PostAsJsonAsync("v1/jobs", job), "the namespace 'a'");
        using var batch = await site.With("submit@b billing:*").PostAsJsonAsync("v1/job-batches", new { jobs = new[] { job } });
        Assert.Contains("PERMISSION_DENIED", await batch.Content.ReadAsStringAsync());
        Assert.Equal(4, site.Audit().Count(line => line == $"{site.RecordedAs("ada")}: EnqueueJob PERMISSION_DENIED"));
        Assert.Empty((await site.Client.ListAsync(new() { Namespace = "a" })).Workflows);

        using var created = await site.With("read@a enqueue billing:refund").PostAsJsonAsync("v1/jobs", job);
        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        var path = created.Headers.Location!.OriginalString.Split('?')[0];
        Assert.Equal(site.RecordedAs("ada"), (await site.Client.GetAsync(path.Split('/')[^1], "a")).SubmittedBy);
        foreach (var route in new[] { "", "/watch", "/input" })
            await AssertForbiddenAsync(site.With("operate@b").GetAsync($"{path}{route}?namespace=a"), "the namespace 'a'");
        var runNow = $"{path}/reschedule?namespace=a";
        await AssertForbiddenAsync(site.With("read reschedule hooks:*").PostAsync(runNow, null), "billing:refund");
        (await site.With("operate@a billing:*").PostAsync(runNow, null)).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task A_user_is_named_by_the_best_claim_that_the_provider_sends()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedWithoutTls, static app => app.MapSwim().AllowAnonymous());
        string[] claims = [$"{ClaimTypes.Name}=Zoë", "name=Ada L", "preferred_username=ada", $"{ClaimTypes.Email}=a@example.org", "sub=7"];
        var users = claims.Select((claim, index) => (claims[index..], claim.Split('=')[1]))
            .Concat([(["name= ", "sub=a\nb"], "ab"), (["group=x"], "unnamed user (oidc)"), ([], "anonymous")]);

        foreach (var (sent, name) in users)
        {
            var run = await site.Client.StartAsync(Approval);
            await ActAsync(site.As(sent), "cancel", run.Id);
            Assert.Equal(name, (await run.EndAsync()).CancelledBy);
        }
    }

    [Theory]
    [InlineData("throw", "The directory is down")]
    [InlineData("retry", "is not a role")]
    [InlineData("read retyr", "'retyr' is not a grant")]
    [InlineData("long", "more than 512 bytes")]
    public async Task A_callback_that_fails_denies_the_request_and_is_logged(string rights, string error)
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedWithoutTls, app => app.MapSwim("/swim", _ => rights switch
        {
            "throw" => throw new IOException("The directory is down."),
            "long" => $"read {new string('a', 512)}:*",
            _ => rights,
        }).RequireAuthorization());

        await AssertForbiddenAsync(site.As("name=ada").GetAsync("v1/workflows"), "gives ada no access");

        await site.Cluster.UntilLoggedAsync("Error:", "rejected ada", error);
        Assert.Equal(["ada: ListWorkflows PERMISSION_DENIED"], site.Audit());
    }

    [Theory]
    [InlineData(SiteHosting.EmbeddedWithTls)]
    [InlineData(SiteHosting.ClientWithToken)]
    public async Task A_request_without_a_login_needs_a_known_host_name(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, static app => app.MapSwim().AllowAnonymous(), configure: Allow);

        Assert.Equal(HttpStatusCode.MisdirectedRequest, await GetAsync(site.As(), "pages.example"));
        foreach (var host in new[] { "localhost:5000", "192.0.2.1", "SHOP.example" })
            Assert.Equal(HttpStatusCode.OK, await GetAsync(site.As(), host));
        Assert.Equal(HttpStatusCode.OK, await GetAsync(site.As("name=ada"), "pages.example"));

        static void Allow(IServiceCollection services) =>
            services.Configure<HostFilteringOptions>(static hosts => hosts.AllowedHosts = ["*", "shop.example"]);

        static async Task<HttpStatusCode> GetAsync(HttpClient http, string host)
        {
            http.DefaultRequestHeaders.Host = host;
            return (await http.GetAsync("v1/workflows")).StatusCode;
        }
    }

    [Fact]
    public async Task A_single_instance_audits_its_users_but_not_its_own_calls()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedByDefault, MappedSite.MapWithRights);
        var run = await site.Client.StartAsync(Approval);

        await ActAsync(site.With("read pause"), "pause", run.Id);
        await ActAsync(site.With("read pause"), "cancel", run.Id);

        Assert.Equal(["ada: PauseWorkflow BEGUN", "ada: PauseWorkflow OK", "ada: CancelWorkflow PERMISSION_DENIED"], site.Audit());
        Assert.Equal($"default cancel {run.Id}", $"{site.Cluster.Audit()[^1]["namespace"]} {site.Cluster.Audit()[^1]["subject"]}");
    }

    [Fact]
    public async Task A_preview_is_marked_in_the_audit_trail()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedWithoutTls, MappedSite.MapWithRights);
        var run = await site.Client.StartAsync(Approval);
        await site.Client.CancelAsync(run.Id);
        await run.EndAsync();

        await site.With("read retry").GetStringAsync($"?run={run.Id}&do=retry");
        await ActAsync(site.With("read retry"), "retry", run.Id);

        var results = site.Cluster.Audit().Where(static line => $"{line["result"]}" == "OK");
        Assert.Equal([true, null], results.Select(static line => (bool?)line["dry_run"]));
    }

    [Theory]
    [InlineData(SiteHosting.EmbeddedByDefault)]
    [InlineData(SiteHosting.EmbeddedWithoutTls)]
    public async Task Private_addresses_need_their_grant_on_a_node_that_does_not_know_all_submitters(SiteHosting hosting)
    {
        await using var site = await MappedSite.StartAsync(hosting, MappedSite.MapWithRights, configure: static services =>
            services.PostConfigure<SwimNodeOptions>(static options =>
                options.Node = static node => node with { CheckpointMib = 4, HttpAllow = [IPNetwork.Parse("127.0.0.0/8")] }));
        var call = new { document = $"tasks: [{{ id: a, tool: 'http:get', arguments: {{ url: '{site.As().BaseAddress}' }} }}]" };

        await AssertForbiddenAsync(site.With("submit").PostAsJsonAsync("v1/workflows", call), "the grant http:private");
        (await site.With("submit http:private").PostAsJsonAsync("v1/workflows", call)).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task A_browser_without_access_gets_a_sentence()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.ClientWithoutTls, MappedSite.MapWithRights);
        var browser = site.As("name=cy");
        browser.DefaultRequestHeaders.Add("Accept", "text/html,*/*;q=0.8");

        using var response = await browser.GetAsync("");

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Equal("The application gives cy no access to Swim.\n", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_live_page_of_a_logged_in_user_is_authorized_again_soon()
    {
        await using var site = await MappedSite.StartAsync(SiteHosting.EmbeddedWithoutTls, MappedSite.MapWithRights);
        var browser = site.With("read");
        browser.DefaultRequestHeaders.Add("Accept", "text/event-stream");

        Assert.Contains("event: page", await browser.GetStringAsync("").WaitAsync(AtMost));
    }

    private static async Task<HttpResponseMessage> ActAsync(HttpClient http, string action, string target)
    {
        using var form = new FormUrlEncodedContent([new("action", action), new("target", target)]);
        return await http.PostAsync("", form);
    }

    private static async Task AssertForbiddenAsync(Task<HttpResponseMessage> sending, string reason)
    {
        using var response = await sending;
        Assert.Contains(reason, await response.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    private static async Task<string> UntilShownAsync(HttpClient http, string address, string text)
    {
        using var timeout = new CancellationTokenSource(AtMost);
        while (true)
        {
            if (await http.GetStringAsync(address, timeout.Token) is var page && page.Contains(text, StringComparison.Ordinal)) return page;
            await Task.Delay(20, timeout.Token);
        }
    }

    private sealed record Answer(bool Approved, string By);

    private sealed class Expenses(WorkflowContext wf)
    {
        private static readonly SwimEvent<Answer> Decision = new("approval");

        [SwimWorkflow("claim")]
        public async Task<string> ClaimAsync() => await wf.CallAsync((Expenses expenses) => expenses.ReviewAsync());

        [SwimWorkflow("review")]
        public async Task<string> ReviewAsync() => (await wf.WaitForAsync(Decision, TimeSpan.FromDays(1))).By;
    }
}
