namespace Shop;

/// <summary>
/// Stands for a payment provider, which books once for each idempotency key. Its ledger is the folder LEDGER, with a file for each charge.
/// </summary>
internal sealed class Payments(IConfiguration configuration)
{
    private readonly string _ledger = configuration["LEDGER"] ?? "ledger";

    /// <summary>Books the amount, and gives the receipt. The bank does not answer while the ledger has a file named "hold".</summary>
    public async Task<string> ChargeAsync(decimal amount, string idempotencyKey, CancellationToken cancel)
    {
        var entry = Path.Combine(Directory.CreateDirectory(_ledger).FullName, $"{idempotencyKey}.charge");
        if (!File.Exists(entry)) await File.WriteAllTextAsync(entry, $"{amount} charged by process {Environment.ProcessId}\n", cancel);
        while (File.Exists(Path.Combine(_ledger, "hold"))) await Task.Delay(100, cancel);
        return $"receipt-{idempotencyKey}";
    }
}
