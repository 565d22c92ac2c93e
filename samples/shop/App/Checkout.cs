using Swim.Client.Flows;

namespace Shop;

internal sealed record Purchase(Guid OrderId, bool IsLarge);

internal sealed record Approval(bool Approved, string By);

/// <summary>
/// What becomes of an order. A large one is shipped only if somebody approves it within three days. One that fails or is cancelled after
/// its charge is refunded.
/// </summary>
internal static class Checkout
{
    public static readonly SwimEvent<Approval> Approval = new("approval");

    public static Flow<Purchase, string> Whole { get; } = Build();

    private static Flow<Purchase, string> Build()
    {
        var refund = Flow.Step((OrderTasks t, Purchase p) => t.Refund(p.OrderId, default!));
        var charge = Flow.Step((OrderTasks t, Purchase p) => t.Charge(p.OrderId, default!)).WithConcurrency(20).Undo(refund);
        var check = Flow.Step((OrderTasks _, Decision d) => OrderTasks.Check(d.Approved));
        var ship = Flow.Step((OrderTasks t, Guid order) => t.Ship(order));
        var orderId = Flow.Identity<Purchase>().Select(p => p.OrderId);

        var approved = orderId.WaitFor(Approval, TimeSpan.FromDays(3), (order, answer) => new Decision(order, answer.Approved))
            .Then(check).Select(d => d.OrderId);
        return charge.If(p => p.IsLarge, approved, orderId).Then(ship);
    }

    private sealed record Decision(Guid OrderId, bool Approved);
}
