using Microsoft.EntityFrameworkCore;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.EntityFrameworkCore;

namespace Shop;

internal sealed record NewOrder(string Email, string Item, string Card, decimal Amount);

/// <summary>The endpoints. Any instance answers for any order.</summary>
internal static class Orders
{
    /// <summary>The order and the work that it starts are saved together, or not at all.</summary>
    public static async Task<string> PlaceAsync(NewOrder wish, ShopDb db)
    {
        var order = new Order(Guid.NewGuid(), wish.Email, wish.Item, wish.Card, wish.Amount);
        db.Add(order);
        db.Enqueue<Mailer>(m => m.Send(order.Email, $"Thank you for ordering a {order.Item}.", default!));
        db.Enqueue<Checkout>(c => c.RunAsync(order.Id, order.Amount), new() { Key = KeyOf(order.Id) });
        db.Enqueue(Stock.ReportDemand, order.Item, new() { Name = "demand" });
        await db.SaveChangesAsync();
        return order.Id.ToString();
    }

    public static async Task<IResult> StateAsync(Guid id, ShopDb db) =>
        await db.Orders.SingleOrDefaultAsync(order => order.Id == id) is { } order ? Results.Text(order.State) : Results.NotFound();

    public static async Task<IResult> DecideAsync(Guid id, Approval answer, SwimClient swim)
    {
        if (await swim.FindAsync(KeyOf(id)) is not { } checkout) return Results.NotFound();
        try
        {
            await checkout.SignalAsync(Checkout.Approval, answer);
            return Results.Accepted();
        }
        catch (SwimException late) when (!late.Retryable)
        {
            return Results.Conflict(late.Message);
        }
    }

    private static string KeyOf(Guid order) => $"order-{order}";
}
