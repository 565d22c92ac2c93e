using Microsoft.EntityFrameworkCore;
using Swim.Client;

namespace Shop;

/// <summary>The jobs of the shop.</summary>
internal sealed class Mailer(ShopDb db, Outside outside)
{
    [SwimTask("mail:send")]
    public Task Send(string to, string text, TaskContext task) =>
        outside.DoOnceAsync("mail", task.IdempotencyKey, $"To {to}: {text}", task.CancellationToken);

    [SwimTask("mail:digest")]
    public async Task SendDigest(DateTimeOffset night)
    {
        var open = await db.Orders.CountAsync(order => order.State == Order.Placed);
        await outside.DoOnceAsync("digest", $"{night:yyyy-MM-dd}", $"Open orders: {open}", CancellationToken.None);
    }
}
