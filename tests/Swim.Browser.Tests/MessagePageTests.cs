using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;

namespace Swim.Browser.Tests;

/// <summary>Tests how the dashboard and the CLI show a run that signals, asks and starts other workflows.</summary>
[Collection(nameof(Chromium))]
public sealed class MessagePageTests(Chromium chromium)
{
    [BrowserFact]
    [Trait("Speed", "Long")]
    public async Task The_dashboard_shows_each_message_with_its_outcome_and_links_to_its_recipient()
    {
        await using var app = await StartAppAsync();
        var run = await StartOrderAsync(app);
        await using var tab = await chromium.OpenAsync($"{app.Web.Urls.Single()}/swim");

        await tab.GoAsync($"?run={run}");
        await tab.SeesAsync("#step-1", "signal delivered to stock-tea with 5");
        await Expect(tab["#step-1"]).Not.ToContainTextAsync("→");
        await tab.SeesAsync("#step-2", "→ 3");
        await tab.SeesAsync("#step-3", "SOLD_OUT Too few are left.");
        await tab.SeesAsync("#step-4", "KEY_NOT_FOUND");
        await tab.SeesAsync("#step-5", "View job");
        await tab.SeesAsync("#step-6", "waiting for the recipient, which must start to handle it by");
        await tab.SeesAsync("#step-14", "QUEUE_FULL");
        await tab.SeesAsync("#step-14", "delivery is being retried");
        foreach (var width in new[] { 375, 1200 })
        {
            await tab.Page.SetViewportSizeAsync(width, 800);
            await tab.AssertUsableAsync();
        }

        await tab.GoAsync($"?run={run}&task=step-6");
        await Expect(tab["#task h3"]).ToHaveTextAsync(["Payload", "Deadline", "Reply"]);
        await tab.Link("Open recipient").ClickAsync();
        await tab.SeesAsync("#method", "'count'");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_command_line_shows_the_same_messages()
    {
        await using var app = await StartAppAsync();
        var run = await StartOrderAsync(app);
        var stock = (await app.Client.FindAsync("stock-tea"))!.Id;

        var table = await SwimAsync(app, "get", run);
        Assert.Contains("signal delivered to stock-tea with 5\n", table);
        Assert.Contains("request reserve to stock-tea with 2 -> 3\n", table);
        Assert.Contains("request count to stock-tea (waiting for the recipient, which must start to handle it by 2", table);
        Assert.EndsWith($"payload 2\nreply 3\nrecipient: swim get {stock}\n", await SwimAsync(app, "get", run, "--step", "2"));
        var explanation = await SwimAsync(app, "explain", run);
        Assert.Contains($"More: swim explain {stock}", explanation);
        Assert.Contains("Swim keeps retrying its delivery. The last error was QUEUE_FULL", explanation);
        Assert.Contains("SOLD_OUT: Too few are left.", await SwimAsync(app, "explain", run, "step-3"));
    }

    private static Task<TestApp> StartAppAsync() => TestApp.NodeAsync(
        static swim => swim.AddWorkflows<Order>().AddWorkflows<Stock>(),
        static web => web.MapSwim().AllowAnonymous(),
        "Swim:Node:MaxQueued=1");

    // Returns the run's ID when its request waits and its last job is rejected.
    private static async Task<string> StartOrderAsync(TestApp app)
    {
        var run = await app.Client.EnqueueAsync((Order order) => order.RunAsync());
        await TestCluster.UntilAsync("the last messages wait", async () =>
            (await app.Client.ListStepsAsync(new() { WorkflowId = run.Id })).Steps is
                [_, _, _, _, _, { State: V1.WorkflowStepState.Waiting }, _, _, _, _, _, _, _, { State: V1.WorkflowStepState.Retrying }]);
        return run.Id;
    }

    private static async Task<string> SwimAsync(TestApp app, params string[] args)
    {
        var server = app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers[0];
        var start = new ProcessStartInfo("dotnet", [typeof(Cli.CommandLine).Assembly.Location, .. args, "-s", $"{server}"])
        {
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        return (await process.StandardOutput.ReadToEndAsync().WaitAsync(TestApp.Patience)).ReplaceLineEndings("\n");
    }

    public sealed class Order(WorkflowContext wf)
    {
        [SwimWorkflow("order")]
        public async Task RunAsync()
        {
            var stock = wf.Entity("stock-tea", (Stock s) => s.RunAsync(0));
            await stock.SignalAsync(Stock.Delivered, 5);
            await stock.AskAsync(Stock.Reserve, 2);
            await Task.WhenAny(stock.AskAsync(Stock.Reserve, 9));
            await Task.WhenAny(wf.WorkflowWithKey("nobody").SignalAsync(Stock.Delivered, 1));

            // No worker has this handler, so the first job fills the queue, and the node admits only a few more.
            await wf.EnqueueAsync<IMailer>(mailer => mailer.Send("receipt"));
            Task count = stock.AskAsync(Stock.Count, new SendStepOptions { Deadline = wf.Now.AddHours(1) });
            await Task.WhenAll([count, .. Enumerable.Range(0, 8).Select(_ => wf.EnqueueAsync<IMailer>(mailer => mailer.Send("survey")))]);
        }
    }

    /// <summary>An entity that has no handler for <see cref="Count"/>, so that request stays open.</summary>
    public sealed class Stock(WorkflowContext wf)
    {
        public static readonly SwimEvent<int> Delivered = new("delivered");
        public static readonly SwimRequest<int, int> Reserve = new("reserve");
        public static readonly SwimRequest<int> Count = new("count");

        [SwimWorkflow("stock")]
        public Task RunAsync(int items)
        {
            wf.On(Delivered, more => items += more);
            wf.On(Reserve, wanted => wanted <= items ? items -= wanted : throw new TaskFailedException("SOLD_OUT", "Too few are left."));
            return wf.WaitUntilAsync(static () => false);
        }
    }

    public interface IMailer
    {
        [SwimTask("mail:send")]
        void Send(string template);
    }
}
