namespace Swim.Chaos;

/// <summary>
/// Records the effects of orders outside the nodes. Each is an empty file named <c>ORDER.KEY.DETAIL.KIND</c>, so a repeated effect adds
/// nothing, and a killed process leaves no half entry.
/// </summary>
internal sealed class Ledger(string folder)
{
    public void Add(LedgerEntry entry)
    {
        var path = Path.Combine(folder, $"{entry.Order}.{entry.Key}.{entry.Detail}.{entry.Kind}");
        File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
    }

    public ILookup<(string Order, string Kind), LedgerEntry> Read() => Directory.GetFiles(folder)
        .Select(static path => Path.GetFileName(path).Split('.'))
        .Select(static parts => new LedgerEntry(parts[0], parts[3], parts[1], parts[2]))
        .ToLookup(static entry => (entry.Order, entry.Kind));
}

/// <summary>An effect, with its idempotency key and what it was given.</summary>
internal sealed record LedgerEntry(string Order, string Kind, string Key, string Detail);
