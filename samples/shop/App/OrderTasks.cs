using Microsoft.EntityFrameworkCore;
using Swim.Client;
using Swim.Client.Jobs;

namespace Shop;

/// <summary>The steps of a checkout. Each may run twice, so each does no harm then.</summary>
internal sealed class OrderTasks(ShopDb db, Outside outside, SwimClient swim, ILogger<OrderTasks> log)
{
    [SwimTask("shop:charge", Attempts = 5, Timeout = "10m", Concurrency = 20)]
    public async Task Charge(Guid orderId, TaskContext task = null!)
    {
        var order = await db.Orders.SingleAsync(one => one.Id == orderId);
        log.LogInformation("Charging {Amount}", order.Amount);
        if (order.Card == "declined") throw new TaskFailedException("CARD_DECLINED", "The card was declined.") { Retryable = false };
        // Every attempt has the same key, so the bank books once.
        await outside.DoOnceAsync("charge", task.IdempotencyKey, $"{order.Amount}", task.CancellationToken);
    }

    [SwimTask("shop:ship", Attempts = 5)]
    public async Task<string> Ship(Guid orderId)
    {
        var order = await EndAsync(orderId, "shipped");
        var later = new JobOptions { Delay = TimeSpan.FromDays(7), Key = $"review-{orderId}" };
        await swim.EnqueueAsync<Mailer>(m => m.Send(order.Email, $"How do you like your {order.Item}?", default!), later);
        return $"The {order.Item} is on its way.";
    }

    [SwimTask("shop:refund")]
    public async Task Refund(Guid orderId, TaskContext task = null!)
    {
        var order = await EndAsync(orderId, "refunded");
        await outside.DoOnceAsync("refund", task.IdempotencyKey, $"{order.Amount}", task.CancellationToken);
    }

    private async Task<Order> EndAsync(Guid orderId, string state)
    {
        var order = await db.Orders.SingleAsync(one => one.Id == orderId);
        order.State = state;
        await db.SaveChangesAsync();
        return order;
    }
}
