using Swim.Client;

namespace Swim.Chaos;

/// <summary>The steps of a <see cref="Checkout"/>.</summary>
internal sealed class Till(Ledger ledger)
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(100);

    /// <summary>Each attempt returns another ticket, so a history that forks charges with other arguments.</summary>
    [SwimTask("till:quote")]
    public async Task<Guid> QuoteAsync(string order, TaskContext task = null!)
    {
        await TakeAsync(order, "quoted", "", task).ConfigureAwait(false);
        return Guid.NewGuid();
    }

    [SwimTask("till:charge")]
    public Task<string> ChargeAsync(string order, Guid ticket, DateTimeOffset at, TaskContext task = null!) =>
        TakeAsync(order, "charged", $"{ticket:N}-{at.ToUnixTimeMilliseconds()}", task);

    [SwimTask("till:refund")]
    public Task<string> RefundAsync(string order, string payment, TaskContext task = null!) => TakeAsync(order, "refunded", payment, task);

    [SwimTask("till:ship")]
    public Task<string> ShipAsync(string order, string payment, TaskContext task = null!) => TakeAsync(order, "shipped", payment, task);

    // It goes on after its effect, so that faults come between the effect and the answer.
    private async Task<string> TakeAsync(string order, string kind, string detail, TaskContext task)
    {
        ledger.Add(new LedgerEntry(order, kind, task.IdempotencyKey, detail));
        await Task.Delay(Work, task.CancellationToken).ConfigureAwait(false);
        return task.IdempotencyKey;
    }
}
