using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// A task's scheduling settings, which determine when and where it gets a slot (the capacity to run one task). Keys are stored as written,
/// so they may contain unresolved references.
/// </summary>
internal sealed record SchedulingSettings
{
    /// <summary>The settings of a task that specifies none.</summary>
    public static readonly SchedulingSettings Default = new();

    /// <summary>The task's configured priority.</summary>
    public Priority Priority { get; init; } = Priority.Normal;

    /// <summary>True if a task with a higher priority may stop this task and take its slot.</summary>
    public bool IsPreemptible { get; init; }

    /// <summary>The fairness key and weight, which determine the task's share of the slots.</summary>
    public Fairness Fairness { get; init; } = Fairness.Default;

    /// <summary>The rules for choosing the node that runs the task.</summary>
    public PlacementRule Placement { get; init; } = PlacementRule.Default;

    /// <summary>The task's concurrency limits and rate limits.</summary>
    public IReadOnlyList<Limit> Limits { get; init; } = [];

    /// <summary>The task's circuit breaker, or null if it has none.</summary>
    public BreakerRule? Breaker { get; init; }

    /// <summary>True if the task has no copy of its handler's settings, and takes them from the workers' declarations instead.</summary>
    internal bool UsesHandlerSettings { get; init; }
}

/// <summary>The urgency of a task. Lower values run first.</summary>
internal enum Priority : byte
{
    /// <summary>The highest priority. A task never reaches it by waiting.</summary>
    Critical = 0,

    /// <summary>The highest priority that a task can reach by waiting.</summary>
    High = 1,

    /// <summary>The default priority.</summary>
    Normal = 2,

    /// <summary>Runs after tasks with the default priority.</summary>
    Low = 3,

    /// <summary>Runs after all other tasks.</summary>
    Background = 4,
}

/// <summary>A task's fairness key and weight. Within one priority, the keys take turns in proportion to their weights.</summary>
internal sealed record Fairness(string Key, int Weight = 1)
{
    /// <summary>The maximum weight.</summary>
    public const int WeightMax = 1_000;

    /// <summary>The key that all tasks without their own key share.</summary>
    public static readonly Fairness Default = new("");
}

/// <summary>A concurrency limit or rate limit, which applies to all tasks in a namespace that use its key.</summary>
/// <param name="Key">The name of the limit.</param>
/// <param name="Max">The number of attempts that may run at once or, for a rate limit, start within the period.</param>
/// <param name="Period">The period of a rate limit, or zero for a concurrency limit.</param>
/// <param name="OnLimit">What happens to a task that would exceed the limit.</param>
internal sealed record Limit(string Key, int Max, TimeSpan Period, OnLimit OnLimit)
{
    /// <summary>The maximum value of <see cref="Max"/>.</summary>
    public const int CountMax = 100_000;

    /// <summary>The maximum value of <see cref="Period"/>.</summary>
    public static readonly TimeSpan PeriodMax = TimeSpan.FromDays(1);

    /// <summary>True if the limit adapts to failures, between 1 and <see cref="Max"/>.</summary>
    public bool IsAdaptive { get; init; }

    /// <summary>What is displayed instead of a key that contains a sensitive value. It is empty for any other key.</summary>
    public string MaskedKey { get; init; } = "";

    /// <summary>The key as it is displayed.</summary>
    public string ShownKey => MaskedKey.Length > 0 ? MaskedKey : Key;

    /// <summary>True for a rate limit, which counts the attempts that start.</summary>
    public bool IsRate => Period > TimeSpan.Zero;

    /// <summary>The rate in the syntax of a document, such as <c>5/10s</c>.</summary>
    public string Rate => $"{Max}/{DurationText.Of(Period)}";

    /// <summary>Returns a description of the limit for messages.</summary>
    public string Describe() =>
        IsRate ? $"the rate '{ShownKey}' ({Rate})" : $"the concurrency key '{ShownKey}' ({(IsAdaptive ? "adaptive, " : "")}max {Max})";

    /// <summary>
    /// Parses a rate such as <c>100/min</c>, <c>5/10s</c> or <c>3 per hour</c>. Returns null if the text isn't a valid rate.
    /// </summary>
    public static Limit? OfRate(string key, string text) =>
        text.Split(["/", " per "], StringSplitOptions.TrimEntries) is [var count, [var first, ..] time]
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var max) && max is > 0 and <= CountMax
        && DurationText.TryParse(char.IsAsciiDigit(first) ? time : "1" + time, out var period)
        && period > TimeSpan.Zero && period <= PeriodMax && period.Ticks % TimeSpan.TicksPerSecond == 0
            ? new Limit(key, max, period, OnLimit.Queue)
            : null;
}

/// <summary>What happens to a task if its limit has been reached.</summary>
internal enum OnLimit : byte
{
    /// <summary>The task waits.</summary>
    Queue = 0,

    /// <summary>The task of the oldest workflow is cancelled.</summary>
    CancelRunning = 1,

    /// <summary>The new task is cancelled.</summary>
    CancelNew = 2,
}
