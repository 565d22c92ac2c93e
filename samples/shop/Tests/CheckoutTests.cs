using System.Net;
using Swim.Client.Jobs;
using Xunit;

namespace Shop.Tests;

public sealed class CheckoutTests
{
    [Fact]
    public async Task A_small_order_is_shipped_and_a_week_later_a_review_is_asked_for()
    {
        await using var shop = new TestShop();

        var order = await shop.OrderAsync(20);
        Assert.Equal("shipped", await shop.CreateClient().GetStringAsync(order));
        Assert.Equal(["To ada@example.org: Thank you for ordering a book."], shop.Done("mail"));
        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(7));

        Assert.Contains("To ada@example.org: How do you like your book?", shop.Done("mail"));
    }

    [Fact]
    public async Task A_large_order_that_nobody_approves_is_refunded_after_three_days()
    {
        await using var shop = new TestShop();
        var order = await shop.OrderAsync(5_000);

        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(2));
        Assert.Empty(shop.Done("refund"));
        await shop.Cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(["5000.0"], shop.Done("refund"));
        Assert.Equal(["Open orders: 1", "Open orders: 1", "Open orders: 1"], shop.Done("digest"));
        var late = await shop.CreateClient().PostAsJsonAsync($"{order}/approval", new Approval(true, "bob"));
        Assert.Equal(HttpStatusCode.Conflict, late.StatusCode);
    }

    [Theory, InlineData(true, "shipped"), InlineData(false, "refunded")]
    public async Task The_answer_decides_a_large_order_also_after_a_crash(bool approved, string state)
    {
        await using var shop = new TestShop();
        var order = await shop.OrderAsync(5_000);
        await shop.Cluster.RestartAsync();

        await shop.CreateClient().PostAsJsonAsync($"{order}/approval", new Approval(approved, "bob"));
        await shop.Cluster.SettleAsync();

        Assert.Equal(state, await shop.CreateClient().GetStringAsync(order));
        Assert.Equal(approved ? [] : ["5000.0"], shop.Done("refund"));
    }

    [Fact]
    public async Task An_order_that_is_cancelled_while_it_waits_is_refunded()
    {
        await using var shop = new TestShop();
        var order = await shop.OrderAsync(5_000);

        var checkout = await shop.Cluster.Client.FindAsync($"order-{order.Split('/')[^1]}");
        await checkout!.CancelAsync();

        Assert.Equal(1, (await checkout.EndAsync()).Rollback.Undone);
        Assert.Equal(["5000.0"], shop.Done("refund"));
    }
}
