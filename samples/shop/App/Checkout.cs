using Swim.Client.Flows;

namespace Shop;

internal sealed record Purchase(Guid OrderId, bool IsLarge);

internal sealed record Approval(bool Approved, string By);

/// <summary>
/// What becomes of an order. A large one is shipped only if somebody approves it within three days, and is refunded otherwise.
/// </summary>
internal static class Checkout
{
    public static readonly SwimEvent<Approval> Approval = new("approval");

    public static Flow<Purchase, string> Whole { get; } = Build();

    private static Flow<Purchase, string> Build()
    {
        var charge = Flow.Step((OrderTasks t, Purchase p) => t.Charge(p.OrderId, default!)).WithConcurrency(20);
        var ship = Flow.Step((OrderTasks t, Guid order) => t.Ship(order));
        var refund = Flow.Step((OrderTasks t, Guid order) => t.Refund(order, default!));
        var orderId = Flow.Identity<Purchase>().Select(p => p.OrderId);
        var decided = Flow.Identity<Decision>().Select(d => d.OrderId);

        var decide = Flow.Identity<Decision>().If(d => d.Approved, decided.Then(ship), decided.Then(refund));
        var ask = orderId.TryWaitFor(Approval, TimeSpan.FromDays(3), (order, answer) => new Decision(order, answer.Approved))
            .Then(Flow.Choose(decide, refund));
        return charge.If(p => p.IsLarge, ask, orderId.Then(ship));
    }

    private sealed record Decision(Guid OrderId, bool Approved);
}
