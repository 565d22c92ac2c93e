using SubmitWorkflowRequest = Swim.V1.SubmitWorkflowRequest;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Browser.Tests;

/// <summary>Tests the list on the first screen, the selection of runs, and the keyboard focus. Each test has its own namespace.</summary>
[Collection(nameof(Chromium))]
public sealed class DailyWorkTests(Chromium chromium, Showroom room) : IClassFixture<Showroom>
{
    private const string Waiting = "{ name: ask, tasks: [{ id: a, wait_for: { event: go } }] }";

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Ten_runs_with_long_arguments_and_errors_fit_on_the_first_screen()
    {
        var text = string.Join(' ', Enumerable.Repeat("a long text", 30));
        var document = $"{{ name: 'orders:confirm', tasks: [{{ id: a, tool: 'builtin:fail', arguments: {{ message: {text} }} }}] }}";
        await Task.WhenAll(Enumerable.Range(0, 12).Select(index => room.Client.RunAsync(new SubmitWorkflowRequest
        {
            Namespace = "ten",
            Document = document,
            InputJson = $$"""{"order": {{index}}, "note": "{{text}}", "to": "{{text}}", "cc": "{{text}}"}""",
            IdempotencyKey = $"confirm-order-{index}",
            Labels = { ["customer"] = "ada.lovelace@example.com" },
        })));
        await using var tab = await chromium.OpenAsync(room.Address, new() { ViewportSize = new() { Width = 1440, Height = 900 } });

        await tab.GoAsync("?namespace=ten&period=1d");

        await tab.SeesAsync("#trends", "12 failed");
        await tab.SeesAsync("#gaps", "started counting");
        await Expect(tab["#run-list tbody tr"].Nth(9)).ToBeInViewportAsync(new() { Ratio = 1 });
        await tab.AssertUsableAsync();
        foreach (var key in new[] { "Tab", "Tab", "Enter", "Tab", "Tab", "Tab" }) await tab.Page.Keyboard.PressAsync(key);
        await Expect(tab["#run-list tbody a"].First).ToBeFocusedAsync();
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_selection_survives_new_runs_and_a_closed_dialog_and_only_the_selected_runs_are_cancelled()
    {
        var runs = await StartAsync("pick", 3);
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync("?namespace=pick");
        await BoxOf(tab, runs[0]).CheckAsync();
        await BoxOf(tab, runs[2]).CheckAsync();
        await Expect(tab["#selection button:visible"]).ToHaveTextAsync(["Signal", "Pause", "Cancel", "Clear selection"]);
        await Expect(tab["#bulk"]).ToBeHiddenAsync();

        // A selected row is still updated, and stays when more than a page of newer runs has arrived.
        await room.Client.PauseAsync(new V1.PauseWorkflowRequest { Namespace = "pick", WorkflowId = runs[0].Id });
        await tab.SeesAsync($"#run-{runs[0].Id}", "Paused");
        await StartAsync("pick", 40);
        await Expect(tab.Link("43 Waiting")).ToBeVisibleAsync();
        await Expect(tab["#run-list tbody tr"]).ToHaveCountAsync(3);
        await tab.AssertUsableAsync();

        await tab.Button("Cancel").ClickAsync();
        await Expect(tab.Dialog).ToContainTextAsync("Cancel: 2 runs");
        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab["dialog"]).ToHaveCountAsync(0);
        await Expect(tab.Button("Cancel")).ToBeFocusedAsync();
        await tab.SeesAsync("#selection", "2 selected");
        await tab.Page.Keyboard.PressAsync("Enter");
        await tab["dialog button"].ClickAsync();

        await tab.SeesAsync("#done", "done for 2");
        foreach (var run in new[] { runs[0], runs[2] }) Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync()).State);
        await Expect(tab.Link("41 Waiting")).ToBeVisibleAsync();
        await Expect(tab["#selection"]).ToBeHiddenAsync();
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task New_runs_are_listed_as_soon_as_the_selection_is_cleared()
    {
        await StartAsync("clear", 2);
        await using var tab = await chromium.OpenAsync(room.Address, new() { ViewportSize = new() { Width = 375, Height = 800 } });
        await tab.GoAsync("?namespace=clear");
        await tab.Page.GetByLabel("Select all on this page").CheckAsync();
        await StartAsync("clear", 1);
        await Expect(tab.Link("3 Waiting")).ToBeVisibleAsync();
        await tab.SeesAsync("#selection", "2 selected");
        await tab.AssertUsableAsync();

        await tab.Button("Clear selection").ClickAsync();

        await Expect(tab["#run-list tbody tr"]).ToHaveCountAsync(3);
        await Expect(tab["#run-list :checked"]).ToHaveCountAsync(0);
        await Expect(tab["#bulk"]).ToBeVisibleAsync();
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Closing_a_dialog_returns_the_focus_to_its_button()
    {
        var run = (await StartAsync("focus", 1))[0];
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync($"?namespace=focus&run={run.Id}");

        await OpenAsync(tab, "Pause");
        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab.Link("Pause")).ToBeFocusedAsync();
        await Expect(tab.Page).ToHaveURLAsync($"{room.Address}?namespace=focus&run={run.Id}");

        await OpenAsync(tab, "Cancel");
        await tab.Link("Back").ClickAsync();
        await Expect(tab.Link("Cancel")).ToBeFocusedAsync();

        await tab.GoAsync("?namespace=focus");
        await tab["#bulk summary"].ClickAsync();
        await OpenAsync(tab, "Cancel");
        await tab.Page.Keyboard.PressAsync("Escape");
        await Expect(tab["#bulk summary"]).ToBeFocusedAsync();
    }

    [BrowserFact]
    public async Task Cleanup_tasks_are_drawn_last_in_a_preview_and_in_a_run()
    {
        const string Document = """
            finally: [{ id: a-unlock, tool: "builtin:echo", arguments: { value: 1 } }]
            on_failure: [{ id: b-alert, tool: "builtin:echo", arguments: { value: 1 } }]
            tasks:
              - { id: lock, tool: "builtin:echo", arguments: { value: 1 } }
              - { id: work, depends_on: [lock], tool: "builtin:echo", arguments: { value: 1 } }
            """;
        await using var tab = await chromium.OpenAsync(room.Address);
        await tab.GoAsync("?namespace=cleanup&view=submit");
        await tab.Page.GetByLabel("Document").FillAsync(Document);

        foreach (var (button, graph) in new[] { ("Validate and preview", "section:has(#plan)"), ("Submit", "#graph") })
        {
            await tab.Button(button).ClickAsync();
            await Expect(tab[$"{graph} .box .name"]).ToHaveTextAsync(["lock", "work", "b-alert", "a-unlock"]);
            var columns = await tab[".box"].EvaluateAllAsync<double[]>("boxes => boxes.map(box => box.getBoundingClientRect().x)");
            Assert.Equal(columns.Distinct().Order(), columns);
        }
    }

    private static ILocator BoxOf(Tab tab, WorkflowHandle run) => tab[$"#run-{run.Id} input"];

    private static async Task OpenAsync(Tab tab, string action)
    {
        await tab.Link(action).ClickAsync();
        await Expect(tab["dialog:modal"]).ToBeVisibleAsync();
    }

    private Task<WorkflowHandle[]> StartAsync(string space, int count) => Task.WhenAll(Enumerable.Range(0, count)
        .Select(_ => room.Client.StartAsync(new SubmitWorkflowRequest { Namespace = space, Document = Waiting })));
}
