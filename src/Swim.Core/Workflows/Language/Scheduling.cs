using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>When and where a task gets its slot. Keys are as written: they may hold references.</summary>
public sealed record Scheduling
{
    /// <summary>The language level that has all of this.</summary>
    public const int Level = 1;

    /// <summary>Of a task that says nothing.</summary>
    public static readonly Scheduling Default = new();

    /// <summary>The priority that it was given.</summary>
    public Priority Priority { get; init; } = Priority.Normal;

    /// <summary>True: a task of a higher priority may stop it and take its slot.</summary>
    public bool IsPreemptible { get; init; }

    /// <summary>With whom it shares its turns.</summary>
    public Fairness Fairness { get; init; } = Fairness.Default;

    /// <summary>Where it runs.</summary>
    public PlacementRule Placement { get; init; } = PlacementRule.Default;

    /// <summary>Its concurrency keys and rates.</summary>
    public IReadOnlyList<Limit> Limits { get; init; } = [];

    /// <summary>Null for none.</summary>
    public BreakerRule? Breaker { get; init; }
}

/// <summary>How urgent a task is. The lower number goes first.</summary>
public enum Priority : byte
{
    /// <summary>No task rises to this by waiting.</summary>
    Critical = 0,

    /// <summary>The highest that a task reaches by waiting.</summary>
    High = 1,

    /// <summary>The default.</summary>
    Normal = 2,

    /// <summary>After the default.</summary>
    Low = 3,

    /// <summary>After all others.</summary>
    Background = 4,
}

/// <summary>Within a priority, keys take turns in proportion to their weights.</summary>
public sealed record Fairness(string Key, int Weight = 1)
{
    /// <summary>The highest weight.</summary>
    public const int WeightMax = 1_000;

    /// <summary>All tasks without a key share one.</summary>
    public static readonly Fairness Default = new("");
}

/// <summary>A limit for all tasks of a namespace that name its key.</summary>
/// <param name="Key">Its name.</param>
/// <param name="Max">How many attempts may run at once, or start within the period.</param>
/// <param name="Period">Zero for a concurrency key.</param>
/// <param name="OnLimit">What happens to one more.</param>
public sealed record Limit(string Key, int Max, TimeSpan Period, OnLimit OnLimit)
{
    /// <summary>The highest <see cref="Max"/>.</summary>
    public const int CountMax = 100_000;

    /// <summary>The longest <see cref="Period"/>.</summary>
    public static readonly TimeSpan PeriodMax = TimeSpan.FromDays(1);

    /// <summary>True where its owner learns a limit between 1 and <see cref="Max"/>.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>True where it counts starts.</summary>
    public bool IsRate => Period > TimeSpan.Zero;

    /// <summary>The rate as documents write it.</summary>
    public string Rate => $"{Max}/{DurationText.Of(Period)}";

    /// <summary>What messages call it.</summary>
    public string Describe() =>
        IsRate ? $"the rate '{Key}' ({Rate})" : $"the concurrency key '{Key}' ({(IsAdaptive ? "adaptive, " : "")}max {Max})";

    /// <summary>Reads <c>100/min</c>, <c>5/10s</c> or <c>3 per hour</c>; null for anything else.</summary>
    public static Limit? OfRate(string key, string text) =>
        text.Split(["/", " per "], StringSplitOptions.TrimEntries) is [var count, [var first, ..] time]
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var max) && max is > 0 and <= CountMax
        && DurationText.TryParse(char.IsAsciiDigit(first) ? time : "1" + time, out var period)
        && period > TimeSpan.Zero && period <= PeriodMax && period.Ticks % TimeSpan.TicksPerSecond == 0
            ? new Limit(key, max, period, OnLimit.Queue)
            : null;
}

/// <summary>What happens when a task finds its limit reached.</summary>
public enum OnLimit : byte
{
    /// <summary>It waits.</summary>
    Queue = 0,

    /// <summary>The task of the oldest workflow is cancelled.</summary>
    CancelRunning = 1,

    /// <summary>It is cancelled.</summary>
    CancelNew = 2,
}
