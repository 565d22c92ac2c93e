using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Workflows;

namespace Shop;

internal sealed record Approval(bool Approved, string By);

/// <summary>
/// What becomes of an order. A large one is shipped only if somebody approves it within three days. One that fails or is cancelled after
/// its charge is refunded.
/// </summary>
internal sealed class Checkout(WorkflowContext wf)
{
    public static readonly SwimEvent<Approval> Approval = new("approval");

    [SwimWorkflow("checkout")]
    public async Task<string> RunAsync(Guid orderId, decimal amount)
    {
        await wf.CallAsync((OrderTasks t) => t.Charge(orderId), undo: t => t.Refund(orderId));
        if (amount > 1_000)
        {
            var answer = await wf.WaitForAsync(Approval, TimeSpan.FromDays(3));
            if (!answer.Approved) throw new TaskFailedException("REJECTED", "The order was rejected.");
        }

        return await wf.CallAsync((OrderTasks t) => t.Ship(orderId));
    }
}
