using Microsoft.EntityFrameworkCore;
using Swim.Client;
using Swim.Client.Flows;

namespace Shop;

internal sealed record Demand(string Item, int Orders);

/// <summary>Tells the supplier how often an item was ordered. This is a flow, so it goes on wherever an instance is up.</summary>
internal sealed class Stock(ShopDb db, Outside outside)
{
    public static Flow<string, Demand> ReportDemand { get; } = Flow.Step((Stock s, string item) => s.Count(item))
        .Then(Flow.Step((Stock s, Demand demand) => s.Report(demand, default!)).WithConcurrency(20));

    [SwimTask("stock:count", Attempts = 5)]
    public async Task<Demand> Count(string item) => new(item, await db.Orders.CountAsync(order => order.Item == item));

    [SwimTask("stock:report", Attempts = 5)]
    public Task Report(Demand demand, TaskContext task) =>
        outside.DoOnceAsync("demand", task.IdempotencyKey, $"{demand.Item}: {demand.Orders}", task.CancellationToken);
}
