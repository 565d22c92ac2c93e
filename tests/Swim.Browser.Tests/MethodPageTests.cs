using Microsoft.AspNetCore.Builder;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;

namespace Swim.Browser.Tests;

/// <summary>The runs of workflow methods on the page.</summary>
[Collection(nameof(Chromium))]
public sealed class MethodPageTests(Chromium chromium)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_run_shows_its_steps_and_follows_an_approval()
    {
        await using var app = await StartAsync();
        var run = await app.Client.EnqueueAsync<Orders>(o => o.CheckoutAsync(7, Markup));
        await run.SignalAsync("aproval", "true");
        await using var tab = await OpenAsync(app);
        await tab[$"#run-{run.Id} strong"].ClickAsync();
        await tab.SeesAsync("#step-1", $"order: 7, note: \"{Markup}\"");
        await tab.SeesAsync("#step-1", "→ \"p7\"");
        await tab.SeesAsync("#step-1", "MethodPageTests.cs:");
        await tab.SeesAsync("#step-2", $"NO_ADDRESS {Markup}");
        await tab.SeesAsync("#step-3", "attempt 1 failed; next attempt at");
        await tab.SeesAsync("#step-4", "in 3 days");
        foreach (var text in new[] { Markup, "event 'approval'", "'aproval'" }) await tab.SeesAsync("#method", text);
        await Expect(tab["body img"]).ToHaveCountAsync(0);
        await Expect(tab.Link("Signal")).ToBeVisibleAsync();
        await AssertUsableAsync(tab);

        await tab["#step-2 a"].ClickAsync();
        await tab.SeesAsync("#task", "Attempt 2");
        await tab["#step-4 a"].ClickAsync();
        await tab.SeesAsync("#task", "Step 4");
        await tab.ActAsync("Approve", "The method receives your response");
        await tab.SeesAsync("#task", "\"approved\": true");
        await tab.SeesAsync("#step-3", "Cancelled");
        await tab.SeesAsync("#sentence", "The method has failed with SOLD_OUT");
        await Expect(tab.Link("Retry")).ToBeVisibleAsync();
        await AssertUsableAsync(tab);
        await tab.Link("Failed 1").ClickAsync();
        await Expect(tab["#steps tbody tr"]).ToHaveCountAsync(1);
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_blocked_run_is_on_the_first_screen_with_its_cause()
    {
        await using var app = await StartAsync();
        await app.Client.EnqueueAsync<Orders>(o => o.BreakAsync(Markup));
        await using var tab = await OpenAsync(app);
        await tab.SeesAsync("#blocked", "InvalidOperationException at MethodPageTests.cs:");
        await Expect(tab.Link("1 Blocked")).ToBeVisibleAsync();
        await AssertUsableAsync(tab);

        await tab["#blocked a"].ClickAsync();
        await tab.SeesAsync("#title", "Blocked");
        await tab.SeesAsync("#block", Markup);
        await tab.SeesAsync("#step-1", "not received by the method yet");
        await AssertUsableAsync(tab);
        await tab.ActAsync("Force cancel", "workflows:break");
        await tab.SeesAsync("#title", "Cancelled");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Discarding_a_malformed_signal_unblocks_the_run()
    {
        const string EventId = "a/b%2F&c=<d>";
        await using var app = await StartAsync();
        var run = await app.Client.EnqueueAsync<Orders>(o => o.CheckoutAsync(7, "gift"));
        await app.Client.SignalAsync(new() { WorkflowId = run.Id, Name = "approval", EventId = EventId, PayloadJson = "7" });
        await using var tab = await OpenAsync(app);
        await tab.GoAsync($"?run={run.Id}");
        await tab.SeesAsync("#title", "Blocked");
        await AssertUsableAsync(tab);

        await tab.ActAsync("Discard", $"'approval' with ID {EventId}");

        await tab.SeesAsync("#method", "Recently discarded signals");
        await tab.ActAsync("Approve", "The method receives your response");
        await tab.SeesAsync("#sentence", "The method has failed with SOLD_OUT");
    }

    [BrowserFact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_step_leads_to_its_flow_or_method_and_an_approval_reaches_the_child()
    {
        await using var app = await StartAsync();
        var run = await app.Client.EnqueueAsync<Orders>(o => o.DelegateAsync());
        await using var tab = await OpenAsync(app);
        await tab.SeesAsync("#blocked", "step-3: WORKFLOW_EXCEPTION");
        await tab.GoAsync($"?run={run.Id}");
        await tab.SeesAsync("#step-1", "→ \"p9\"");
        await tab.SeesAsync("#step-3", "Blocked");
        await tab.Link("View tasks").ClickAsync();
        await Expect(tab["#graph .box"]).ToHaveCountAsync(2);

        await tab.GoAsync($"?run={run.Id}");
        await tab["#step-2 .chip"].ClickAsync();
        await tab.SeesAsync("#step-4", "event 'approval'");
        await tab["#step-1 a"].ClickAsync();
        await tab.SeesAsync("#task", "\"p7\"");

        await tab.GoAsync($"?run={run.Id}");
        await tab.ActAsync("Approve", "step-2/step-4");
        await tab.GoAsync($"?run={run.Id}&task=step-2");
        await tab.SeesAsync("#task", "Nothing is left.");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Ten_thousand_steps_come_in_pages_and_the_open_one_is_a_click_away()
    {
        await using var app = await StartAsync();
        var run = await app.Client.EnqueueAsync<Orders>(o => o.IdleAsync(9_999));
        await using var tab = await OpenAsync(app);
        await tab.GoAsync($"?run={run.Id}");
        await tab.Link("Step 10000").ClickAsync();
        await tab.SeesAsync("#step-10000", "Waiting");
        await Expect(tab.Link("Run now")).ToHaveCountAsync(0);
        await AssertUsableAsync(tab);
        await tab.Page.GetByLabel("From step").FillAsync("5000");
        await tab.Button("Show").ClickAsync();
        await SeesFirstAsync(5_000);
        await Expect(tab["#steps tbody tr"]).ToHaveCountAsync(100);
        (string Link, int First)[] moves = [("Next page", 5_100), ("Last page", 9_901), ("Previous page", 9_801), ("Open 1", 10_000)];
        foreach (var (link, first) in moves)
        {
            await tab.Link(link).ClickAsync();
            await SeesFirstAsync(first);
        }

        Task SeesFirstAsync(int step) => Expect(tab["#steps tbody tr"].First).ToHaveIdAsync($"step-{step}");
    }

    private static Task<TestApp> StartAsync() =>
        TestApp.NodeAsync(static swim => swim.AddTasks<Desk>().AddWorkflows<Orders>(), static web => web.MapSwim().AllowAnonymous());

    private static async Task AssertUsableAsync(Tab tab)
    {
        foreach (var width in new[] { 375, 1200 })
        {
            await tab.Page.SetViewportSizeAsync(width, 800);
            await tab.AssertUsableAsync();
        }
    }

    private Task<Tab> OpenAsync(TestApp app) => chromium.OpenAsync($"{app.Web.Urls.Single()}/swim");

    public sealed record Approval(bool Approved);

    public sealed class Desk
    {
        [SwimTask("desk:charge")]
        public string Charge(int order, string note) => $"p{order}";

        [SwimTask("desk:mail")]
        public void Mail(string note) => throw new TaskFailedException("NO_ADDRESS", note);
    }

    public sealed class Orders(WorkflowContext wf)
    {
        private static readonly SwimEvent<Approval> Approved = new("approval");

        [SwimWorkflow("checkout")]
        public async Task CheckoutAsync(int order, string note)
        {
            await wf.CallAsync((Desk d) => d.Charge(order, note));
            await Task.WhenAny(wf.CallAsync((Desk d) => d.Mail(note), new() { Attempts = 2, Backoff = TimeSpan.FromMilliseconds(10) }));
            wf.SetStatus(note);
            var mail = wf.CallAsync((Desk d) => d.Mail(note), new() { Backoff = TimeSpan.FromHours(1), MaxBackoff = TimeSpan.FromHours(1) });
            await Task.WhenAny(mail, wf.WaitForAsync(Approved, TimeSpan.FromDays(3)));
            throw new TaskFailedException("SOLD_OUT", "Nothing is left.");
        }

        [SwimWorkflow("break")]
        public async Task BreakAsync(string note)
        {
            await wf.CallAsync((Desk d) => d.Charge(8, note));
            throw new InvalidOperationException(note);
        }

        [SwimWorkflow("delegate")]
        public async Task DelegateAsync()
        {
            var twice = Flow.Step((Desk d, int order) => d.Charge(order, "")).Then(Flow.Step((Desk d, string note) => d.Charge(9, note)));
            await wf.CallAsync("twice", twice, 1);
            await Task.WhenAll(wf.CallAsync((Orders o) => o.CheckoutAsync(7, "gift")), wf.CallAsync((Orders o) => o.BreakAsync("No.")));
        }

        [SwimWorkflow("idle")]
        public async Task IdleAsync(int delays)
        {
            await Task.WhenAll(Enumerable.Range(0, delays).Select(_ => wf.DelayAsync(TimeSpan.FromMilliseconds(1))));
            await wf.DelayAsync(TimeSpan.FromDays(1));
        }
    }
}
