using Swim.Client;

namespace Shop;

internal sealed record Order(string Email, string Item, string Card, decimal Amount);
internal sealed record Charge(string Card, decimal Amount);
internal sealed record Parcel(string Item);
internal sealed record Mail(string To, string Tracking);
internal sealed record Confirmation(string Receipt, string Mail);

/// <summary>The steps of an order; order.yaml says in which order they run.</summary>
internal sealed class OrderTasks(Payments payments, ILogger<OrderTasks> log)
{
    [SwimTask("shop:charge", Attempts = 5, Timeout = "10m")]
    public async Task<string> Charge(Charge charge, TaskContext task)
    {
        log.LogInformation("Charging {Amount}", charge.Amount);
        if (charge.Card == "declined") throw new TaskFailedException("CARD_DECLINED", "The card was declined.") { Retryable = false };
        task.ReportProgress(0.5, "waiting for the bank");
        // Every attempt has the same key, so the provider books once.
        return await payments.ChargeAsync(charge.Amount, task.IdempotencyKey, task.CancellationToken);
    }

    [SwimTask("shop:reserve")]
    public Parcel Reserve(Parcel parcel) => parcel;

    [SwimTask("shop:ship")]
    public string Ship(Parcel parcel) => $"parcel-{parcel.Item}";

    [SwimTask("shop:mail", Attempts = 3)]
    public string Mail(Mail mail) => $"To {mail.To}: {mail.Tracking} is on its way.";
}
