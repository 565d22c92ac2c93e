namespace Swim.Client.Jobs;

/// <summary>Specifies how a recurring job or scheduled flow runs.</summary>
/// <remarks>An occurrence is a time that matches the schedule's cron expression. See docs/guide/schedules.md.</remarks>
/// <example>
/// <code>
/// await jobs.SetScheduleAsync&lt;Mailer&gt;(
///     "digest", "0 7 * * *", m => m.SendDigestAsync(SwimJob.Tick),
///     new ScheduleOptions { Zone = "Europe/Berlin", Overlap = ScheduleOverlap.Queue });
/// </code>
/// </example>
public sealed record ScheduleOptions
{
    /// <summary>
    /// Gets the IANA or Windows time zone in which the cron expression is evaluated, such as <c>Europe/Berlin</c>. The default is an empty
    /// string, which means UTC.
    /// </summary>
    public string Zone { get; init; } = "";

    /// <summary>Gets the rules by which the cron expression is interpreted. The default is <see cref="CronDialect.Default"/>.</summary>
    public CronDialect Dialect { get; init; }

    /// <summary>
    /// Gets the headers that every run, including a manually triggered run, receives in <see cref="TaskContext.Headers"/>.
    /// </summary>
    /// <remarks>
    /// These headers override inherited headers and those from <c>OnEnqueue</c>. The combined limit is 64 headers, totaling 4 KiB. To add,
    /// change or remove a header of an existing schedule, you must name it here. A <see langword="null"/> value removes the header.
    /// </remarks>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// Gets the maximum extra delay that is added to each occurrence to spread the load, up to one hour. By default, there is no jitter.
    /// </summary>
    public TimeSpan? Jitter { get; init; }

    /// <summary>
    /// Gets what happens when an occurrence is due before the previous run has finished. The default is <see cref="ScheduleOverlap.Skip"/>.
    /// </summary>
    public ScheduleOverlap Overlap { get; init; }

    /// <summary>Gets which missed occurrences run after downtime. The default is <see cref="ScheduleCatchUp.Latest"/>.</summary>
    public ScheduleCatchUp CatchUp { get; init; }

    /// <summary>
    /// Gets how late an occurrence can be and still run, up to 90 days. By default, the most recent occurrence runs however late it is,
    /// and the others run for 90 days.
    /// </summary>
    public TimeSpan? CatchUpWindow { get; init; }

    /// <summary>Gets the priority of each run. The default is <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>Gets the labels to add to each run. You can filter by label when you list runs.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>
    /// Gets the maximum number of attempts for each job, including the first, from 1 to 1,000. The default is the handler's
    /// <see cref="SwimTaskAttribute.Attempts"/> if that is set, or 8.
    /// </summary>
    /// <remarks>You can set this option only for a job. For a typed flow or workflow method, configure retries on the steps.</remarks>
    public int? Attempts { get; init; }

    /// <summary>
    /// Gets the delay before the first retry, from zero to one day. The delay doubles after each failure. The default is 2 seconds, or
    /// <see cref="MaxBackoff"/> if that is shorter.
    /// </summary>
    /// <remarks>You can set this option only for a job. For a typed flow or workflow method, configure retries on the steps.</remarks>
    public TimeSpan? Backoff { get; init; }

    /// <summary>
    /// Gets the longest retry delay, from <see cref="Backoff"/> to one day. The default is one hour, or <see cref="Backoff"/> if that is
    /// longer.
    /// </summary>
    /// <remarks>You can set this option only for a job. For a typed flow or workflow method, configure retries on the steps.</remarks>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>Gets the time limit for each attempt of a job, or for a whole run of a typed flow or workflow method.</summary>
    /// <remarks>
    /// For a job, the range is 1 millisecond to 7 days. The default is the handler's <see cref="SwimTaskAttribute.Timeout"/> if that is
    /// set, or 30 minutes.
    /// </remarks>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Gets the namespace of the schedule and its runs. The default is an empty string, which selects the default namespace.
    /// </summary>
    public string Namespace { get; init; } = "";
}

/// <summary>Specifies what happens when an occurrence of a schedule is due before the previous run has finished.</summary>
public enum ScheduleOverlap
{
    /// <summary>The occurrence is skipped, even if the previous run is only waiting for a retry. This is the default.</summary>
    Skip = 0,

    /// <summary>The occurrence waits for the previous run to finish, for up to <see cref="ScheduleOptions.CatchUpWindow"/>.</summary>
    Queue = 1,

    /// <summary>The previous run is cancelled, and the new run starts when it has stopped.</summary>
    CancelRunning = 2,

    /// <summary>The new run starts without waiting for the previous run.</summary>
    Allow = 3,
}

/// <summary>
/// Specifies how a schedule handles occurrences that were missed because no node could enqueue them, also known as misfires.
/// </summary>
public enum ScheduleCatchUp
{
    /// <summary>Only the most recent occurrence runs, however long the outage was. This is the default.</summary>
    Latest = 0,

    /// <summary>Every missed occurrence within <see cref="ScheduleOptions.CatchUpWindow"/> runs, in order.</summary>
    All = 1,

    /// <summary>Missed occurrences are skipped.</summary>
    None = 2,
}
