using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Xunit;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>Runs the code of docs/guide/typed-flows.md.</summary>
public sealed class FlowPageTests
{
    [Fact]
    public async Task The_bakery_quotes_a_price()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTasks<Bakery>());
        await QuoteAsync(app.Client).WaitAsync(TestApp.Patience);
    }

    [Fact]
    public async Task Handlers_decide_how_to_go_on()
    {
        var describe = Flow.Step<Dough, string>("pastry:describe");
        await using var app = await TestApp.NodeAsync(swimBuilder =>
        {
            swimBuilder.AddTasks<Pastry>().AddStep(describe, static (dough, _) => Task.FromResult($"{dough.Layers} layers"));
            swimBuilder.AddTask("bakery:accept", (Line line) => line.Count < 100 ? line.Count : TaskResult.Workflow<int>("""
                tasks: [{ id: boss, wait_for: { event: approval } }]
                output: $INPUT.count
                """, line));
        });

        Assert.Equal("81 layers", await app.Client.RunAsync(Pastry.Finish.Then(describe), new Dough(1)).WaitAsync(TestApp.Patience));
        Assert.Equal("2", (await app.RunAsync("bakery:accept", "arguments: { cake: apple, count: 2 }")).OutputJson);
        var large = await app.Client.StartAsync(TestApp.One("bakery:accept", "arguments: { cake: apple, count: 200 }"));
        await large.SignalAsync("approval", "true");
        Assert.Equal("200", (await TestApp.EndOfAsync(large)).OutputJson);
    }

    [Fact]
    public void All_code_of_the_page_is_in_this_file()
    {
        var code = Read("tests/Swim.Cluster.Tests/OwnCode/FlowPageTests.cs");
        var blocks = Read("docs/guide/typed-flows.md").Split("```csharp")[1..];
        Assert.NotEmpty(blocks);
        Assert.All(blocks, block => Assert.Contains(block.Split("```")[0], code, StringComparison.Ordinal));
    }

    private static string Read(string path)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, path))) folder = folder.Parent!;
        return string.Join('\n', File.ReadLines(Path.Combine(folder.FullName, path)).Select(static line => line.Trim()));
    }

    private static async Task QuoteAsync(SwimClient client)
    {
        var price = Flow.Step((Bakery bakery, Line line) => bakery.Price(line));
        var fare = Flow.Step((Bakery bakery, Order order) => bakery.Fare(order)).WithRetry(3);
        var total = Flow.Step((Bakery _, Bill bill) => Bakery.Total(bill));
        var order = Flow.Identity<Order>();
        var cakes = order.Select(o => o.Lines).Map(price);
        var delivery = order.If(o => o.IsPickup, order.Select(_ => 0m), fare);
        var quote = cakes.Zip(delivery, (c, d) => new Bill(c, d)).Then(total);

        var euros = await client.RunAsync(quote, new Order("Bonn", [new("apple", 2), new("cheese", 1)]));

        Assert.Equal(43, euros);
        var (pickup, options) = (new Order("Oslo", [], IsPickup: true), new FlowOptions { IdempotencyKey = "k", Namespace = "shop" });
        Assert.Equal(0, await client.RunAsync(quote, pickup, options));
        Assert.True((await client.StartAsync(order.Then(quote), pickup, options)).Workflow.IsExisting);
        var failed = await Assert.ThrowsAsync<WorkflowFailedException>(() => client.RunAsync(quote, new Order("Oslo", [])));
        Assert.Equal(("fare-1", 3), (failed.FailedTask!.Id, failed.Attempt));
        await WaitAsync(client, quote, pickup);
    }

    private static async Task WaitAsync(SwimClient client, Flow<Order, decimal> quote, Order wedding)
    {
        var approval = new SwimEvent<Approval>("approval");
        var approved = quote.Delay(TimeSpan.FromMinutes(5))
            .WaitFor(approval, TimeSpan.FromDays(3), (sum, answer) => new Offer(sum, answer.By));
        await client.StartAsync(approved, wedding, new() { Name = "offer", Key = "order-7" });

        // Later, in any process:
        var run = await client.FindAsync("order-7");
        await run!.SignalAsync(approval, new Approval(Approved: true, By: "ada"));

        var waiting = await run!.StatusAsync();
        Assert.Equal(("offer", V1.WorkflowState.Running), (waiting.Name, waiting.State));
    }

    public sealed record Approval(bool Approved, string By);
    public sealed record Offer(decimal Sum, string By);

    public sealed record Line(string Cake, int Count);
    public sealed record Order(string Town, Line[] Lines, bool IsPickup = false);
    public sealed record Bill(IReadOnlyList<decimal> Cakes, decimal Delivery);

    public sealed class Bakery
    {
        private readonly Dictionary<string, decimal> _prices = new() { ["apple"] = 12, ["cheese"] = 15, ["Bonn"] = 4 };

        [SwimTask("bakery:price")]
        public decimal Price(Line line) => _prices[line.Cake] * line.Count;

        [SwimTask("bakery:fare")]
        public decimal Fare(Order order) => _prices[order.Town];

        [SwimTask("bakery:total")]
        public static decimal Total(Bill bill) => bill.Cakes.Sum() + bill.Delivery;
    }

    public sealed record Dough(int Layers);

    public sealed class Pastry
    {
        public static readonly Flow<Dough, Dough> Fold = Flow.Step((Pastry _, Dough dough) => FoldOnce(dough));
        public static readonly Flow<Dough, Dough> Finish = Flow.Bind(Flow.Step((Pastry _, Dough dough) => Judge(dough)));

        [SwimTask("pastry:fold")]
        public static Dough FoldOnce(Dough dough) => new(dough.Layers * 3);

        [SwimTask("pastry:judge")]
        public static TaskResult<Dough> Judge(Dough dough) => dough.Layers > 50 ? dough : TaskResult.Workflow(Fold.Then(Finish), dough);
    }
}
