namespace Swim.Client.Jobs;

/// <summary>How a schedule that is declared or set in code runs. Manual: docs/guide/schedules.md.</summary>
public sealed record ScheduleOptions
{
    /// <summary>The time zone of the cron expression, such as <c>Europe/Berlin</c>. Default UTC.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Gets the dialect of the cron expression. Any but the default requires version 0.6 on all nodes.</summary>
    public CronDialect Dialect { get; init; }

    /// <summary>
    /// Gets the values that every run, including a triggered one, finds in <see cref="TaskContext.Headers"/>: at most 64, of 4 KiB
    /// together. They take precedence over inherited headers and those from <c>OnEnqueue</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>Each run starts up to this long after its tick; at most an hour. Default none.</summary>
    public TimeSpan? Jitter { get; init; }

    /// <summary>What a tick does while the last run has not ended. Default <see cref="ScheduleOverlap.Skip"/>.</summary>
    public ScheduleOverlap Overlap { get; init; }

    /// <summary>Which ticks run that passed while the cluster was down. Default <see cref="ScheduleCatchUp.Latest"/>.</summary>
    public ScheduleCatchUp CatchUp { get; init; }

    /// <summary>How old those may be. Default, and at most: the grace period of the nodes, 24 hours.</summary>
    public TimeSpan? CatchUpWindow { get; init; }

    /// <summary>Of each run. Default <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>Of each run.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>Failures after which the job of a tick is FAILED. Default: the handler's, or 8. A flow sets this on its steps.</summary>
    public int? Attempts { get; init; }

    /// <summary>Gets the wait before a job's first retry, up to one day. Each further wait is twice as long. Default 2 s.</summary>
    public TimeSpan? Backoff { get; init; }

    /// <summary>Gets the longest wait between attempts, up to one day. Default one hour, or <see cref="Backoff"/> if longer.</summary>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>How long one attempt of a job may run; default the handler's, or 30 minutes. For a flow, how long a run may take.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Where the schedule and its runs live; empty: the default namespace.</summary>
    public string Namespace { get; init; } = "";
}

/// <summary>What a tick does while the schedule's last run has not ended.</summary>
public enum ScheduleOverlap
{
    /// <summary>It has no run.</summary>
    Skip = 0,

    /// <summary>Its run starts after that one.</summary>
    Queue = 1,

    /// <summary>That one is cancelled first.</summary>
    CancelRunning = 2,

    /// <summary>Both run.</summary>
    Allow = 3,
}

/// <summary>Which ticks run that passed while no node could submit them.</summary>
public enum ScheduleCatchUp
{
    /// <summary>The last of them.</summary>
    Latest = 0,

    /// <summary>Each, in order.</summary>
    All = 1,

    /// <summary>Not one.</summary>
    None = 2,
}
