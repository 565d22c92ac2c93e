namespace Shop;

/// <summary>
/// Stands for the bank, the supplier and the mail provider, which act once for each idempotency key. Each act is a file in LEDGER.
/// </summary>
internal sealed class Outside(IConfiguration configuration)
{
    public string Folder { get; } = Directory.CreateDirectory(configuration["LEDGER"] ?? "ledger").FullName;

    /// <summary>Does not answer while the folder has a file such as "hold-charge".</summary>
    public async Task DoOnceAsync(string what, string idempotencyKey, string text, CancellationToken cancel)
    {
        var entry = Path.Combine(Folder, $"{idempotencyKey}.{what}");
        if (!File.Exists(entry)) await File.WriteAllLinesAsync(entry, [text, $"process {Environment.ProcessId}"], cancel);
        while (File.Exists(Path.Combine(Folder, $"hold-{what}"))) await Task.Delay(100, cancel);
    }

    /// <summary>The texts of all acts of one kind.</summary>
    public string[] Done(string what) => [.. Directory.GetFiles(Folder, $"*.{what}").Select(file => File.ReadLines(file).First()).Order()];
}
