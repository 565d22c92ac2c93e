using System.Globalization;
using Microsoft.Extensions.Configuration;
using Swim.Client;

namespace Swim.Chaos;

/// <summary>The jobs of <see cref="Isolation"/>. Each start adds an entry to the ledger, with the instance and the time.</summary>
internal sealed class Errands(IConfiguration configuration)
{
    /// <summary>The environment variable that names the ledger's folder.</summary>
    public const string LedgerVariable = "ERRANDS_LEDGER";

    /// <summary>Each limited job takes at least this long, so two in one lane that start closer together have overlapped.</summary>
    public static readonly TimeSpan LimitedWork = TimeSpan.FromMilliseconds(300);

    [SwimTask("errands:run")]
    public void Run(Errand errand) => Record(errand);

    [SwimTask("errands:run-limited", Concurrency = 1, ConcurrencyBy = nameof(lane))]
    public Task RunLimitedAsync(Errand errand, string lane)
    {
        Record(errand);
        return Task.Delay(LimitedWork * 1.2);
    }

    [SwimTask("errands:recur")]
    public void Recur(Errand errand, DateTimeOffset tick) => Record(errand with { Name = $"{errand.Name}-{tick.ToUnixTimeSeconds()}" });

    private void Record(Errand errand) => new Ledger(configuration[LedgerVariable]!).Add(new LedgerEntry(
        errand.Name, errand.Kind.ToString(), configuration["Swim:Node:Name"]!,
        DateTimeOffset.UtcNow.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)));
}

/// <summary>A job's argument. Two jobs have the same name only if they compete for a key.</summary>
internal sealed record Errand(ErrandKind Kind, string Name)
{
    /// <summary>Gives competing jobs different arguments, and so different IDs. The ledger doesn't have it.</summary>
    public string Sender { get; init; } = "";

    /// <summary>The concurrency key of a limited job, which is the number at the end of its name.</summary>
    public string Lane() => Name.Split('-')[^1];
}

internal enum ErrandKind
{
    /// <summary>It has no key and no limit, and is enqueued during the partition.</summary>
    Plain,

    /// <summary>It is enqueued before the partition, and becomes due during it.</summary>
    Stored,

    /// <summary>Like <see cref="Stored"/>, but it is cancelled during the partition.</summary>
    Cancelled,

    Keyed,
    Limited,
    Recurring,
}

/// <summary>A start of a job, as <see cref="Errands"/> has recorded it.</summary>
internal sealed record ErrandStart(Errand Errand, string Instance, DateTimeOffset At)
{
    public static ErrandStart Of(LedgerEntry entry) => new(
        new Errand(Enum.Parse<ErrandKind>(entry.Kind), entry.Order), entry.Key,
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(entry.Detail, CultureInfo.InvariantCulture)));
}
