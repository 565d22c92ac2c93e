using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;
using WorkflowState = Swim.V1.WorkflowState;

namespace Swim.Browser.Tests;

/// <summary>The page under <c>MapSwim</c>, in an application with Blazor, MVC and a culture of its own, behind a proxy.</summary>
[Collection(nameof(Chromium))]
public sealed class ApplicationTests(Chromium chromium)
{
    private const string Outside = "/tools/jobs";
    private const string Markup = "<img src=x onerror=alert(1)></textarea></pre>\"'><script>alert(2)</script>";

    private readonly TaskCompletionSource _mayFail = new();

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_handler_shows_its_progress_and_log_while_it_runs_and_then_its_stack_trace()
    {
        await using var app = await StartAsync();
        var run = await app.Client.StartAsync(TestApp.One("shop:import", "arguments: { file: orders.csv }"));
        await using var tab = await chromium.OpenAsync(app.Web.Urls.Single() + Outside);

        await tab[$"#run-{run.Id} strong"].ClickAsync();
        await tab.SeesAsync("#task", "orders.csv");
        await tab.SeesAsync("#task", "50 % halfway");
        await tab.SeesAsync("#task .log", "read 7 rows");
        Assert.DoesNotContain(",", await tab["#task progress"].GetAttributeAsync("value"));
        _mayFail.SetResult();
        await tab.SeesAsync("#sentence", "t has failed with InvalidDataException");
        await tab.SeesAsync("#task", $"at Swim.Browser.Tests.ApplicationTests.{nameof(ImportAsync)}");
        await tab.ActAsync("Delete", "Failed");
        await tab.SeesAsync("#runs", "There are no runs");

        using var http = new HttpClient { BaseAddress = new Uri(app.Web.Urls.Single()) };
        Assert.Contains("its own page", await http.GetStringAsync("/"));
        Assert.Equal("its own controller", await http.GetStringAsync("/own"));
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task A_pool_is_paused_and_resumed_under_a_rate_limit()
    {
        _mayFail.SetResult();
        await using var app = await StartAsync();
        await using var tab = await chromium.OpenAsync(app.Web.Urls.Single() + Outside);
        await tab.Link("Workers").ClickAsync();
        await tab["#pool-shop > td > a.button"].ClickAsync();
        await tab.Page.GetByLabel("Reason").FillAsync(Markup);
        await tab.Button("Pause").ClickAsync();
        await tab.SeesAsync("#paused-shop", Markup);
        await tab.AssertUsableAsync();

        var run = await app.Client.StartAsync(TestApp.One("shop:import", "arguments: { file: a }"));
        await tab.GoAsync($"?run={run.Id}");
        await tab.SeesAsync("#sentence", "'shop' is paused");
        await tab.Link("Resume").ClickAsync();
        await tab.Page.GetByLabel("Rate limit").FillAsync("5/min");
        await tab.Button("Resume").ClickAsync();

        await tab.SeesAsync("#paused-shop", "shop is limited to 5/1m");
        await tab.SeesAsync("#sentence", "t has failed with InvalidDataException");
    }

    [BrowserFact]
    public async Task A_task_that_waits_for_its_next_attempt_is_served_by_the_handlers_of_the_application()
    {
        _mayFail.SetResult();
        await using var app = await StartAsync();
        const string Patient = "arguments: { file: a }, retry: { max_attempts: 2, backoff_ms: 1h, max_backoff_ms: 1h }";
        var run = await app.Client.StartAsync(TestApp.One("shop:import", Patient));
        await using var tab = await chromium.OpenAsync(app.Web.Urls.Single() + Outside);

        await tab.GoAsync($"?run={run.Id}");
        await tab.SeesAsync("#sentence", "Attempt 1 failed (InvalidDataException)");
        await tab.SeesAsync("#title", "Retrying");
        await tab.Link("Workers").ClickAsync();
        await tab.SeesAsync("#pool-shop", "1 × shop:import");
        await tab.SeesAsync("#pool-shop", "Available");
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Markup_in_a_name_label_argument_error_or_log_stays_text()
    {
        _mayFail.SetResult();
        await using var app = await StartAsync();
        var text = System.Text.Json.JsonSerializer.Serialize(Markup);
        var document = $$"""
            { "name": {{text}}, "output": {{text}}, "tasks": [
              { "id": "say", "tool": "builtin:echo", "arguments": { "value": {{text}} } },
              { "id": "t", "tool": "shop:import", "arguments": { "file": {{text}} } } ] }
            """;
        var run = await app.Client.RunAsync(new V1.SubmitWorkflowRequest { Document = document, Labels = { ["who"] = "<script>" } });
        await using var tab = await chromium.OpenAsync(app.Web.Urls.Single() + Outside);

        var own = $"?run={run.WorkflowId}";
        var search = $"?q={Uri.EscapeDataString(Markup)}&search={Uri.EscapeDataString(Markup)}&do=retry";
        foreach (var screen in new[] { "", search, own, $"{own}&task=say", $"{own}&tab=history", $"{own}&tab=input" })
        {
            var answer = await tab.GoAsync(screen);
            await tab.SeesAsync("main", Markup);
            await Expect(tab["body :is(img, script)"]).ToHaveCountAsync(0);
            Assert.StartsWith("default-src 'none'; script-src 'self'; style-src 'self';", answer!.Headers["content-security-policy"]);
        }
    }

    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task Another_site_can_neither_send_a_form_nor_frame_the_page()
    {
        await using var app = await StartAsync();
        var run = await app.Client.StartAsync("tasks: [{ id: a, wait_for: { event: go } }]");
        var page = app.Web.Urls.Single() + Outside;
        await using var other = await TestApp.NodeAsync(static _ => { }, web => web.MapGet("/", () => Results.Content($"""
            <iframe src="{page}?run={run.Id}&do=cancel"></iframe>
            <form method="post" action="{page}">
            <input name="action" value="cancel"><input name="target" value="{run.Id}"><button>Win a prize</button></form>
            """, "text/html")));
        await using var window = await chromium.OpenAsync(page);
        var tab = await window.Page.Context.NewPageAsync();

        await tab.GotoAsync(other.Web.Urls.Single());
        await Expect(tab.FrameLocator("iframe").Locator("dialog")).ToHaveCountAsync(0);
        var answer = await tab.RunAndWaitForResponseAsync(() => tab.GetByText("Win a prize").ClickAsync(), page);

        Assert.Equal(403, answer.Status);
        Assert.Equal(WorkflowState.Running, (await run.StatusAsync()).State);
    }

    private Task<TestApp> StartAsync() => TestApp.NodeAsync(
        swim =>
        {
            swim.AddTask("shop:import", (Import import, TaskContext task) => ImportAsync(import, task));
            swim.Services.AddRazorComponents();
            swim.Services.AddControllers().AddApplicationPart(typeof(OwnController).Assembly);
        },
        static web =>
        {
            web.Use(AsBehindAProxyAsync).UseRouting().UseAntiforgery();
            web.MapRazorComponents<OwnPage>();
            web.MapControllers();
            web.MapSwim().AllowAnonymous();
        });

    // It changes path and host, and tells the application nothing of it.
    private static async Task AsBehindAProxyAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Path.StartsWithSegments(Outside, out var rest))
            (http.Request.Path, http.Request.Host) = ("/swim" + rest, new("shop.internal"));
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;
        await next(http);
    }

    private async Task ImportAsync(Import import, TaskContext task)
    {
        task.Logger.Log(LogLevel.Information, default, import.File, null, static (file, _) => $"read 7 rows of {file}");
        task.ReportProgress(0.5, "halfway");
        await _mayFail.Task.WaitAsync(TestApp.Patience);
        throw new InvalidDataException($"{import.File} has no header");
    }

    private sealed record Import(string File);
}

[Microsoft.AspNetCore.Components.Route("/")]
public sealed class OwnPage : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, "its own page");
}

public sealed class OwnController : ControllerBase
{
    [HttpGet("/own")]
    public ContentResult Get() => Content("its own controller");
}
