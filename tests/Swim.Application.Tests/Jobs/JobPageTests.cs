using System.Net;
using System.Security.Claims;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Swim.Node;
using Swim.Node.Api;
using WorkflowActivity = Swim.V1.WorkflowActivity;

namespace Swim.Application.Tests.Jobs;

/// <summary>What the API and the web page of an application say of its jobs and flows.</summary>
[Trait("Speed", "Slow")]
public sealed partial class JobPageTests : IAsyncLifetime, IDisposable
{
    private static readonly SwimEvent<Verdict> SignOff = new("sign-off") { IsApproval = true };
    private static readonly JobOptions NextWeek = new() { Delay = TimeSpan.FromDays(7), Key = "remind-7" };

    private WebApplication _app = null!;
    private HttpClient _http = null!;

    private SwimTestCluster Cluster => _app.Services.GetRequiredService<SwimTestCluster>();

    private SwimClient Client => _app.Services.GetRequiredService<SwimClient>();

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddSwimNode().AddTasks<Mailer>().Services.AddRoutingCore().AddSingleton<Journal>().AddSwimTestCluster();
        builder.Services.AddAuthorizationBuilder().AddPolicy("admin", static policy => policy.RequireRole("admin"));
        _app = builder.Build();
        _app.Use(static (http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Role, http.Request.Headers["Role"].ToString())], "test"));
            return next(http);
        });
        _app.MapSwim("/swim", changePolicy: "admin").AllowAnonymous();
        await _app.StartAsync();
        _http = new(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(_app.Urls.Single()) };
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => _http?.Dispose();

    [Fact]
    public async Task Jobs_are_counted_and_listed_by_activity_with_call_key_and_due_time()
    {
        var later = await Client.EnqueueAsync<Mailer>(m => m.Send(7, "<de>"), NextWeek);
        var failing = await Client.EnqueueAsync<Mailer>(m => m.Bounce());
        await Cluster.AdvanceExactlyAsync(TimeSpan.FromMilliseconds(500));

        Assert.Contains("1 Scheduled 0 Queued 0 Running 1 Retrying 0 Waiting", await TextAsync(""));
        Assert.Contains("1 in progress", await TextAsync(""));
        Assert.Matches(
            """Scheduled mail:send ?\(orderId: 7, locale: "<de>"\) \w{8} key remind-7 in 7 days""", await TextAsync("?state=scheduled"));
        Assert.Matches(@"Retrying mail:bounce \w{8} Attempt 1 failed: IOException", await TextAsync("?state=retrying"));
        Assert.DoesNotContain("mail:bounce", await TextAsync("?key=remind-7"));
        Assert.DoesNotContain("<de>", await _http.GetStringAsync($"/swim?run={later.Id}"));
        Assert.Matches(@"Scheduled for [\d :-]+, in 7 days\.", await TextAsync($"?run={later.Id}"));
        Assert.Contains("\"swim-due\": \"7 days\"", await TextAsync($"?run={later.Id}&tab=input"));
        Assert.Contains("Attempt 1 failed (IOException). The next is due at", await TextAsync($"?run={failing.Id}"));

        var listed = await _http.GetStringAsync("/swim/v1/workflows?activities=WORKFLOW_ACTIVITY_SCHEDULED");
        var row = Assert.Single(V1.ListWorkflowsResponse.Parser.ParseJson(listed).Workflows);
        Assert.Equal((later.Id, WorkflowState.Running, "remind-7", null), (row.WorkflowId, row.State, row.Key, row.Details));
        var run = await Client.GetAsync(later.Id);
        Assert.Equal((WorkflowActivity.Scheduled, row.DueUnixMs, "remind-7"), (run.Activity, run.DueUnixMs, run.Key));
        await Assert.ThrowsAsync<SwimException>(() => Client.ListAsync(new() { Activities = { (WorkflowActivity)9 } }));
    }

    [Fact]
    public async Task Run_now_is_offered_for_a_scheduled_job_and_starts_it()
    {
        var job = await Client.EnqueueAsync<Mailer>(m => m.Send(7), NextWeek);
        using var runNow = new FormUrlEncodedContent([new("action", "run-now"), new("target", job.Id)]);
        _http.DefaultRequestHeaders.Add("Role", "admin");

        Assert.Contains("do=run-now", await _http.GetStringAsync("/swim?state=scheduled"));
        Assert.Equal(HttpStatusCode.SeeOther, (await _http.PostAsync("/swim", runNow)).StatusCode);
        await Cluster.SettleAsync();

        Assert.Equal(WorkflowState.Succeeded, (await job.StatusAsync()).State);
        Assert.DoesNotContain("do=run-now", await _http.GetStringAsync($"/swim?run={job.Id}"));
        Assert.Contains("Rescheduled", await TextAsync($"?run={job.Id}&tab=history"));
    }

    [Fact]
    public async Task A_flow_shows_its_written_steps_and_whoever_approves_sees_its_input()
    {
        var (same, send) = (Flow.Identity<Sale>(), Flow.Step((Mailer m, Sale sale) => m.Send(sale.Id)));
        var checkout = same.If(x => x.IsLarge, same.WaitFor(SignOff, TimeSpan.FromDays(3), (sale, _) => sale), same).Then(send);
        var id = (await Client.StartAsync(checkout, new Sale(7, true), new() { Name = "checkout" })).Workflow.Id;
        await Cluster.SettleAsync();
        _http.DefaultRequestHeaders.Add("Role", "admin");

        Assert.Matches(@"Needs approval checkout ?\(id: 7, isLarge: true\) .* 0 of 2 ", await TextAsync("?needs=approval"));
        Assert.Matches("""Approve: 1 answer.* 'sign-off' .* "isLarge": true""", await TextAsync($"?run={id}&do=approve"));
        var page = await TextAsync($"?run={id}&task=sign-off-1");
        Assert.Contains("\"timeout\": \"3 days\"", page);
        Assert.Matches(@"sign-off-1 is waiting for approval\. It times out at [\d :-]+, in 3 days\.", page);
        Assert.DoesNotMatch(@"(then|else|value|chosen)-\d", page);
        Assert.Contains("chosen-1", await TextAsync($"?run={id}&tasks=all"));
    }

    [Fact]
    public async Task The_sentence_of_a_wait_names_an_event_that_has_until_in_its_name()
    {
        var run = await Client.StartAsync("tasks: [{ id: a, wait_for: { event: open until noon, timeout: 2d } }]");
        await Cluster.SettleAsync();

        Assert.Matches(@"a: It waits for the event 'open until noon' until [\d-]{10} [\d:]{8}\.", await TextAsync($"?run={run.Id}"));
    }

    [Fact]
    public async Task Only_those_who_pass_the_policy_for_changes_are_offered_any_or_can_make_one()
    {
        var job = await Client.EnqueueAsync<Mailer>(m => m.Send(7), NextWeek);
        using var cancel = new FormUrlEncodedContent([new("action", "cancel"), new("target", job.Id)]);

        Assert.DoesNotContain("do=", await _http.GetStringAsync($"/swim?run={job.Id}"));
        Assert.Equal(HttpStatusCode.Forbidden, (await _http.PostAsync("/swim", cancel)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await _http.PostAsync($"/swim/v1/workflows/{job.Id}/cancel", null)).StatusCode);
        Assert.Contains("WORKFLOW_STATE_RUNNING", await _http.GetStringAsync($"/swim/v1/workflows/{job.Id}"));

        _http.DefaultRequestHeaders.Add("Role", "admin");
        Assert.Contains("do=cancel", await _http.GetStringAsync($"/swim?run={job.Id}"));
        Assert.Equal(HttpStatusCode.SeeOther, (await _http.PostAsync("/swim", cancel)).StatusCode);
        Assert.Equal(WorkflowState.Cancelled, (await job.EndAsync()).State);
        Assert.Equal(HttpStatusCode.OK, (await _http.PostAsync($"/swim/v1/workflows/{job.Id}/delete", null)).StatusCode);
    }

    [Theory, InlineData("GetWorkflow"), InlineData("WatchWorkflow"), InlineData("ListWorkflows"), InlineData("SubmitWorkflow")]
    public void Whoever_gets_the_summary_of_an_input_may_read_all_of_it(string method) =>
        Assert.True(ApiMethods.Named(method).Rule.Role >= ApiMethods.Named("GetInput").Rule.Role);

    [GeneratedRegex(@"(?:<[^>]*>|&#x[AD];|\s)+")]
    private static partial Regex Markup();

    private async Task<string> TextAsync(string query) =>
        WebUtility.HtmlDecode(Markup().Replace(await _http.GetStringAsync($"/swim{query}"), " "));

    private sealed record Sale(int Id, bool IsLarge);

    private sealed record Verdict(bool Approved);
}
