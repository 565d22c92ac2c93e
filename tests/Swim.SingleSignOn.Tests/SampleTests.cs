using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.V1;
using static System.Net.HttpStatusCode;
using Task = System.Threading.Tasks.Task;

namespace Swim.SingleSignOn.Tests;

/// <summary>Uses samples/single-sign-on as its users do, from the provider's login form to the node's audit trail.</summary>
[Trait("Speed", "Slow")]
public sealed class SampleTests(Deployment deployment) : IClassFixture<Deployment>, IDisposable
{
    private const string Failing = """tasks: [{ id: send, tool: "builtin:fail", arguments: { message: down, retryable: false } }]""";
    private const string Waiting = """{ tasks: [{ id: review, wait_for: { event: approval } }], output: "$OUTPUT[review]" }""";

    private readonly Browser _browser = new(deployment.Address);

    public void Dispose() => _browser.Dispose();

    [Theory]
    [InlineData("/swim")]
    [InlineData("/swim/v1/workflows")]
    public async Task A_visitor_is_sent_to_the_provider(string path) => Assert.True((await _browser.GetAsync(path)).IsLoginForm);

    [Theory]
    [InlineData("guest")]
    [InlineData("seller")]
    public async Task A_user_without_a_listed_group_has_no_access(string user)
    {
        Assert.Contains(user, (await _browser.LogInAsync(user)).Expect(Forbidden));
        (await _browser.GetAsync("/swim/v1/workflows")).Expect(Forbidden);
    }

    [Fact]
    public async Task Support_can_retry_under_their_own_name()
    {
        var run = await StartAsync(Failing);
        Assert.Equal(WorkflowState.Failed, (await run.EndAsync().WaitAsync(DotnetProcess.Timeout)).State);
        await LogInAsync("agent");

        (await ActAsync("retry", run.Id)).Expect(OK);

        Assert.Contains("dashboard (for agent)", (await _browser.GetAsync($"/swim/v1/workflows/{run.Id}/history")).Expect(OK));
        Assert.Contains("OK", deployment.AuditedResults("agent", "RetryWorkflow"));
    }

    [Fact]
    public async Task Support_can_approve_under_their_own_name()
    {
        var run = await StartAsync(Waiting);
        await LogInAsync("agent");

        (await ActAsync("approve", $"{run.Id}:approval")).Expect(OK);

        var approval = await run.ResultAsync<JsonObject>().WaitAsync(DotnetProcess.Timeout);
        Assert.Equal("agent", (string?)approval!["by"]);
        Assert.Contains("dashboard (for agent)", (await _browser.GetAsync($"/swim/v1/workflows/{run.Id}/history")).Expect(OK));
        Assert.Contains("OK", deployment.AuditedResults("agent", "SignalWorkflow"));
    }

    [Fact]
    public async Task Support_cannot_cancel_or_enqueue_and_each_attempt_is_audited()
    {
        var run = await StartAsync(Waiting);
        await LogInAsync("agent");

        (await ActAsync("cancel", run.Id)).Expect(Forbidden);
        (await _browser.PostAsync($"/swim/v1/workflows/{run.Id}/cancel")).Expect(Forbidden);
        (await _browser.PostAsync("/swim/v1/jobs", JsonContent.Create(new { handler = "mail:send" }))).Expect(Forbidden);

        Assert.Equal(WorkflowState.Running, (await run.StatusAsync()).State);
        Assert.Equal(["PERMISSION_DENIED", "PERMISSION_DENIED"], deployment.AuditedResults("agent", "CancelWorkflow"));
        Assert.Equal(["PERMISSION_DENIED"], deployment.AuditedResults("agent", "EnqueueJob"));
    }

    [Fact]
    public async Task The_operator_of_a_team_sees_and_changes_only_its_namespace()
    {
        var (own, other) = (await StartAsync(Waiting, "team-a"), await StartAsync(Waiting, "team-b"));

        var dashboard = await LogInAsync("team-lead");

        Assert.Contains(own.Id, dashboard);
        Assert.DoesNotContain(other.Id, dashboard);
        Assert.DoesNotContain("team-b", dashboard);
        (await _browser.GetAsync($"/swim/v1/workflows/{other.Id}?namespace=team-b")).Expect(Forbidden);
        (await _browser.PostAsync($"/swim/v1/workflows/{other.Id}/cancel?namespace=team-b")).Expect(Forbidden);
        (await _browser.PostAsync($"/swim/v1/workflows/{own.Id}/cancel?namespace=team-a")).Expect(OK);
        Assert.Equal(WorkflowState.Cancelled, (await own.EndAsync().WaitAsync(DotnetProcess.Timeout)).State);
        Assert.Equal(WorkflowState.Running, (await other.StatusAsync()).State);
    }

    [Fact]
    public async Task A_user_with_several_groups_gets_the_rights_of_the_first_in_the_settings()
    {
        var run = await StartAsync(Waiting);
        await LogInAsync("on-call");

        (await ActAsync("cancel", run.Id)).Expect(OK);

        Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync().WaitAsync(DotnetProcess.Timeout)).State);
    }

    [Fact]
    public async Task Logging_out_ends_the_session_for_open_pages_and_copied_cookies_but_not_for_other_users()
    {
        using Browser copy = new(deployment.Address), colleague = new(deployment.Address);
        await colleague.LogInAsync("team-lead");
        await LogInAsync("agent");
        CopyCookies(_browser, copy);
        using var updates = await copy.FollowAsync();
        Assert.Equal("text/event-stream", updates.Content.Headers.ContentType?.MediaType);

        Assert.Contains("logged out", (await _browser.PostAsync("/logout")).Expect(OK));

        await Assert.ThrowsAsync<HttpRequestException>(() => updates.Content.ReadAsStringAsync().WaitAsync(DotnetProcess.Timeout));
        Assert.True((await copy.GetAsync("/swim")).IsLoginForm);
        Assert.True((await _browser.GetAsync("/swim")).IsLoginForm);
        (await colleague.GetAsync("/swim")).Expect(OK);
    }

    [Fact]
    public async Task Logging_out_works_with_a_provider_that_has_no_logout_endpoint()
    {
        var address = await deployment.StartWithProviderAsync(hasLogout: false);
        using Browser browser = new(address), copy = new(address);
        (await browser.LogInAsync("agent")).Expect(OK);
        CopyCookies(browser, copy);

        Assert.Contains("logged out", (await browser.PostAsync("/logout")).Expect(OK));

        Assert.True((await copy.GetAsync("/swim")).IsLoginForm);
    }

    [Fact]
    public async Task The_sample_names_all_missing_settings_and_does_not_start()
    {
        var sample = deployment.StartSample(token: "", "Oidc:ClientId=swim-dashboard", "Groups:3:Name=auditors");

        Assert.Equal(1, await sample.ExitCodeAsync());
        Assert.Contains("missing: Oidc:Authority, Oidc:ClientSecret, Groups:3:Rights, SWIM_TOKEN.", sample.Output);
    }

    // The provider's cookie isn't copied, because it would log the user in again.
    private static void CopyCookies(Browser from, Browser to)
    {
        foreach (Cookie cookie in from.Cookies.GetCookies(new Uri(Browser.Site)))
            to.Cookies.Add(new Uri(Browser.Site), new Cookie(cookie.Name, cookie.Value));
    }

    private async Task<string> LogInAsync(string user) => (await _browser.LogInAsync(user)).Expect(OK);

    private Task<WorkflowHandle> StartAsync(string document, string @namespace = "default") =>
        deployment.Client.StartAsync(new SubmitWorkflowRequest { Document = document, Namespace = @namespace });

    // Posts the form of a dashboard dialog.
    private Task<Page> ActAsync(string action, string target) =>
        _browser.PostAsync("/swim", new FormUrlEncodedContent([new("action", action), new("target", target)]));
}
