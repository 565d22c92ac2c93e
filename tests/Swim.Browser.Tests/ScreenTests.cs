using Swim.Core.Tests.Tidy;
using SubmitWorkflowRequest = Swim.V1.SubmitWorkflowRequest;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Browser.Tests;

/// <summary>What each screen shows, and that anybody can use it. A test that changes something has a namespace of its own.</summary>
[Collection(nameof(Chromium))]
public sealed class ScreenTests(Chromium chromium, Showroom room) : IClassFixture<Showroom>
{
    [BrowserTheory]
    [InlineData(1280, ColorScheme.Light)]
    [InlineData(375, ColorScheme.Dark)]
    [Trait("Speed", "Long")]
    public async Task Every_screen_is_usable(int width, ColorScheme scheme)
    {
        await using var tab = await chromium.OpenAsync(
            room.Address, new() { ViewportSize = new() { Width = width, Height = 800 }, ColorScheme = scheme });
        var checkout = $"?run={room.Runs["checkout"]}";
        string[] screens =
        [
            "", "?needs=failed&do=retry", checkout, $"{checkout}&tab=history", $"{checkout}&tab=input", $"?run={room.Runs["refund"]}",
            $"?run={room.Runs["thumbnails"]}", "?view=schedules&schedule=digest", "?view=workers", "?view=cluster", "?view=submit",
            "?run=7", "?view=handlers", "?period=1d",
        ];
        foreach (var screen in screens)
        {
            await tab.GoAsync(screen);
            await tab.SeesAsync("#sight", "This node sees 3 of 3");
            await tab.AssertUsableAsync();
        }
    }

    /// <summary>With SWIM_SCREENSHOT=1 it also makes the picture of the README.</summary>
    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task The_first_screen_counts_what_needs_attention_and_a_click_filters()
    {
        await using var tab = await chromium.OpenAsync(room.Address, new() { ViewportSize = new() { Width = 1440, Height = 900 } });
        // By default, the period depends on how long the cluster has been running.
        await tab.Link("15 minutes").ClickAsync();
        await Expect(tab["#tiles a"])
            .ToHaveTextAsync(["2 Failed", "1 Rollback failed", "1 Needs approval", "1 No worker", "0 Stuck"]);
        await Expect(tab["#activities a"]).ToHaveTextAsync(["1 Scheduled", "1 Queued", "1 Running", "1 Retrying", "1 Waiting"]);
        await tab.SeesAsync("#trends", "4 in progress");
        if (Environment.GetEnvironmentVariable("SWIM_SCREENSHOT") == "1")
            await tab.Page.ScreenshotAsync(new() { Path = Path.Combine(Repository.Root, "docs/operations/dashboard.png") });

        await tab.Link("1 Scheduled").ClickAsync();
        await Expect(tab[".runs strong"]).ToHaveTextAsync(["mail:remind"]);
        await tab.SeesAsync(".runs .due", "in 7 days");
        await tab.Link("Clear filters").ClickAsync();
        await tab.Link("builtin:fail CARRIER_DOWN").ClickAsync();
        await Expect(tab[".runs strong"]).ToHaveTextAsync(["checkout"]);
        await tab.Link("1 No worker").ClickAsync();
        await tab[".runs a:has-text('invoice')"].ClickAsync();
        await tab.SeesAsync("#sentence", "No worker serves the pool 'pdf'");
        await tab.Link("Workers").ClickAsync();
        await tab.SeesAsync("tr.bad", "1 × pdf:render");
        await tab.SeesAsync("#restraints", "2 of 2");
        await tab.SeesAsync("#restraints", "Closed");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task The_filter_is_in_the_address()
    {
        (string Query, string[] Names)[] filters =
        [
            ("q=NAIL", ["thumbnails"]),
            ("q=receipt-7", ["send-receipt"]),
            ("search=CEIPT-7", ["send-receipt"]),
            ("label=order%3D4711", ["checkout"]),
            ("error=has+answered+503", ["checkout"]),
            ("state=FAILED&since=1h", ["checkout", "thumbnails"]),
            ("state=open&until=2999-01-31+08:00", ["mail:remind", "crm:sync", "refund", "invoice", "crawl"]),
            ("key=receipt-7", ["send-receipt"]),
            ("until=2020-01-31T08:00%2B01:00", []),
        ];
        await using var tab = await chromium.OpenAsync(room.Address);
        foreach (var (query, names) in filters)
        {
            Assert.True((await tab.GoAsync($"?{query}"))!.Ok, query);
            await Expect(tab[".runs strong"]).ToHaveTextAsync(names);
        }
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_wrong_address_is_told_its_cause()
    {
        (string Query, int Status, string Cause)[] addresses =
        [
            ("since=03/04/2027", 400, "is not a time"),
            ("since=1h&until=1d", 400, "swap them"),
            ("state=broken", 400, "use open, paused"),
            ("after=x", 400, "page_token is not valid"),
            ("run=00000000000000000000000000000000", 404, "There is no workflow"),
            ("period=week", 400, "use 15m, 1h, 1d"),
            ("view=handlers&sort=size", 400, "use name, throughput"),
            ("view=other", 404, "There is no view"),
            ("view=schedules&schedule=other", 404, "other"),
        ];
        await using var tab = await chromium.OpenAsync(room.Address);
        foreach (var (query, status, cause) in addresses)
        {
            Assert.Equal((query, status), (query, (await tab.GoAsync($"?{query}"))!.Status));
            await tab.SeesAsync("main", cause);
        }
    }

    [BrowserFact]
    public async Task A_loop_is_one_box_and_its_child_lists_the_failed_elements_first()
    {
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.Page.GetByLabel("ID, key or name").FillAsync(room.Runs["thumbnails"][..8].ToUpperInvariant());
        await tab.Page.Keyboard.PressAsync("Enter");
        await Expect(tab[".runs strong"]).ToHaveTextAsync(["thumbnails"]);
        await tab[".runs strong"].ClickAsync();
        await tab[".box:has-text('1,000 × resize, 3 failed')"].ClickAsync();
        await tab.SeesAsync("#tasks .pager", "1 to 50 of 1,000 tasks");
        await Expect(tab[".timeline strong"].First).ToHaveTextAsync("resize.299");
        await tab["#facts div:has-text('Parent') a"].ClickAsync();
        await tab.SeesAsync("#facts", room.Runs["thumbnails"]);
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task An_action_for_a_filter_touches_what_its_dialog_has_listed_and_nothing_that_came_later()
    {
        const string Asking = "{ name: ask, tasks: [{ id: a, wait_for: { event: go } }] }";
        var request = new SubmitWorkflowRequest { Namespace = "bulk", Document = Asking };
        WorkflowHandle[] listed = [await room.Client.StartAsync(request), await room.Client.StartAsync(request)];
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync("?namespace=bulk&q=ask");
        await tab["summary"].ClickAsync();
        await tab.Link("Cancel").ClickAsync();
        await Expect(tab.Dialog).ToContainTextAsync("Cancel: 2 runs");

        var later = await room.Client.StartAsync(request);
        await tab.Button("Cancel").ClickAsync();

        foreach (var run in listed) Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync()).State);
        await tab.SeesAsync("#done", "done for 2");
        Assert.EndsWith("?namespace=bulk&q=ask", await tab.Page.EvaluateAsync<string>("location.href"));
        await tab[$"#run-{later.Id} strong"].ClickAsync();
        await tab.ActAsync("Pause", "ask");
        await tab.ActAsync("Resume", "Paused");
        await tab.Link("Send with a payload").ClickAsync();
        await tab.Page.GetByLabel("Payload").FillAsync("[7]");
        await tab.Button("Signal").ClickAsync();
        Assert.Equal("[7]", (await later.EndAsync()).Tasks[0].OutputJson);
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task The_rollback_names_each_compensation_even_before_it_starts()
    {
        const string Loop = "tasks: [{ id: pay, foreach: [1], rollback: together, tool: 'builtin:delay', arguments: { ms: 1 }, "
            + "compensate: { tool: 'builtin:echo', arguments: { value: 1 } } }, "
            + "{ id: ship, depends_on: [pay], tool: 'builtin:fail', arguments: { message: down } }]";
        var loop = await room.Client.RunAsync(new SubmitWorkflowRequest { Namespace = "names", Document = Loop });
        await using var tab = await chromium.OpenAsync(room.Address);

        await tab.GoAsync($"?run={room.Runs["checkout"]}");
        await Expect(tab["#undos tbody strong"]).ToHaveTextAsync(["builtin:fail", "builtin:echo"]);
        await tab.GoAsync($"?namespace=names&run={loop.WorkflowId}");
        await Expect(tab["#undos tbody strong"]).ToHaveTextAsync(["builtin:echo"]);
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_run_is_rolled_back_and_an_undo_that_fails_is_waived()
    {
        const string Paid = "tasks: [{ id: pay, tool: 'builtin:echo', arguments: { value: 1 }, "
            + "compensate: { tool: 'builtin:fail', arguments: { code: BANK_DOWN, message: down }, retry: { max_attempts: 1 } } }]";
        var run = await room.Client.RunAsync(new SubmitWorkflowRequest { Namespace = "undo", Document = Paid });
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync($"?namespace=undo&run={run.WorkflowId}");
        await tab.ActAsync("Roll back", "Succeeded");
        await tab.SeesAsync("#sentence", "The compensation for pay has failed with BANK_DOWN");
        await tab.ActAsync("Waive", "the effect of pay");
        await tab.SeesAsync("#undos", "Waived");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_schedule_is_triggered_and_paused_and_its_ticks_are_in_the_chosen_zone()
    {
        const string Document = "{ name: tidy, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }";
        await room.Client.CreateScheduleAsync(new() { Namespace = "cron", Name = "yearly", Cron = "0 2 1 1 *", Document = Document });
        await using var tab = await chromium.OpenAsync(room.Address, new() { TimezoneId = "Asia/Tokyo" });
        await tab.GoAsync("?namespace=cron&view=schedules&schedule=yearly");
        await tab.SeesAsync("#schedule", "-01-01 11:00:00");
        await tab.Button("Asia/Tokyo").ClickAsync();
        await tab.SeesAsync("#schedule", "-01-01 02:00:00");
        await tab.ActAsync("Run now", "yearly");
        await tab.SeesAsync("#schedule .runs", "Succeeded");
        await tab.ActAsync("Pause", "yearly");
        await tab.SeesAsync("#schedules", "Paused");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_change_keeps_the_focus_and_what_was_typed_and_Escape_leaves_a_dialog()
    {
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync("?namespace=typing");
        var search = tab.Page.GetByLabel("ID, key or name");
        await search.PressSequentiallyAsync("half a wo");
        const string Failing = "tasks: [{ id: a, tool: 'builtin:fail', arguments: { message: broken } }]";
        await room.Client.RunAsync(new SubmitWorkflowRequest { Namespace = "typing", Document = Failing });

        await tab.SeesAsync("#failures", "builtin:fail");
        await tab.SeesAsync("#trends", "1 failed");
        await Expect(search).ToBeFocusedAsync();
        await Expect(search).ToHaveValueAsync("half a wo");
        await tab.GoAsync("?namespace=typing&do=delete");
        await Expect(tab["dialog:modal"]).ToBeVisibleAsync();
        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab.Page).ToHaveURLAsync($"{room.Address}?namespace=typing");
    }
}
