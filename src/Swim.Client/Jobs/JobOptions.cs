namespace Swim.Client.Jobs;

/// <summary>Specifies when and how a job runs.</summary>
/// <remarks>
/// <see cref="Attempts"/> and <see cref="Timeout"/> override the values in the handler's <see cref="SwimTaskAttribute"/>. When you enqueue
/// a workflow method, you can't set <see cref="Attempts"/>, <see cref="Backoff"/>, <see cref="MaxBackoff"/> or
/// <see cref="ConcurrencyKey"/>.
/// </remarks>
/// <example>
/// <code>
/// await jobs.EnqueueAsync&lt;Mailer&gt;(
///     m => m.SendWelcomeAsync(7),
///     new JobOptions { Key = "welcome:7", Delay = TimeSpan.FromMinutes(10), Attempts = 5 });
/// </code>
/// </example>
public sealed record JobOptions
{
    /// <summary>Gets how long the job waits before it can start, up to 3,650 days. By default, there is no delay.</summary>
    /// <remarks>A negative value is treated as zero. You can't set both this property and <see cref="At"/>.</remarks>
    public TimeSpan? Delay { get; init; }

    /// <summary>
    /// Gets the longest time for which a debounce can postpone the job, up to 3,650 days. By default, there is no limit.
    /// </summary>
    /// <remarks>
    /// This option requires <see cref="KeyRule.Replace"/>. The time counts from the first of a series of jobs that replace each other.
    /// </remarks>
    public TimeSpan? MaxDelay { get; init; }

    /// <summary>
    /// Gets the earliest time at which the job can start, up to 3,650 days ahead. By default, or if the time has passed, the job is due
    /// immediately.
    /// </summary>
    /// <remarks>You can't set both this property and <see cref="Delay"/>.</remarks>
    public DateTimeOffset? At { get; init; }

    /// <summary>
    /// Gets the job key, such as <c>welcome:7</c>, which prevents duplicates and lets you find or cancel the job. The default is no key.
    /// </summary>
    /// <remarks>
    /// <para>
    /// By default, enqueueing with the same job key again returns the existing job, even if the arguments or the code have changed. Set
    /// <see cref="IfKeyExists"/> to change that behavior.
    /// </para>
    /// <para>
    /// A job key has 1 to 255 bytes of UTF-8 and no control characters. All handlers in a namespace share the same job keys. See
    /// docs/guide/job-keys.md.
    /// </para>
    /// </remarks>
    public string? Key { get; init; }

    /// <summary>
    /// Gets the rule that applies if another job has the same <see cref="Key"/>. The default is <see cref="KeyRule.Once"/>.
    /// </summary>
    /// <remarks>The other rules require <see cref="Key"/>, and can't be combined with <see cref="After"/>.</remarks>
    public KeyRule IfKeyExists { get; init; }

    /// <summary>Gets the ID of a parent job or flow that must succeed before this job starts. By default, the job has no parent.</summary>
    /// <remarks>
    /// The parent must be in the same namespace. If you also set <see cref="Delay"/>, the delay begins when the parent finishes. See
    /// docs/guide/continuations.md.
    /// </remarks>
    public string? After { get; init; }

    /// <summary>Gets a value indicating whether the job also starts if its parent fails. The default is <see langword="false"/>.</summary>
    /// <remarks>This option requires <see cref="After"/>.</remarks>
    public bool EvenIfFailed { get; init; }

    /// <summary>
    /// Gets a value indicating whether the job also starts if its parent is cancelled. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>This option requires <see cref="After"/>.</remarks>
    public bool EvenIfCancelled { get; init; }

    /// <summary>Gets the headers that the handler and middleware receive in <see cref="TaskContext.Headers"/>.</summary>
    /// <remarks>
    /// These headers override inherited headers and those from <c>OnEnqueue</c>. The combined limit is 64 headers, totaling 4 KiB.
    /// </remarks>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>Gets the job's priority. The default is <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>Gets the name-value pairs by which you can filter when you list jobs. By default, the job has no labels.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>
    /// Gets the maximum number of attempts, including the first, from 1 to 1,000. The default is the handler's
    /// <see cref="SwimTaskAttribute.Attempts"/> if that is set, or 15.
    /// </summary>
    /// <remarks>
    /// An attempt that is interrupted by a crash or a graceful shutdown doesn't count toward the limit. See docs/guide/retries.md.
    /// </remarks>
    public int? Attempts { get; init; }

    /// <summary>
    /// Gets the delay before the first retry, from zero to one day. The delay doubles after each failure. The default is 2 seconds, or
    /// <see cref="MaxBackoff"/> if that is shorter.
    /// </summary>
    public TimeSpan? Backoff { get; init; }

    /// <summary>
    /// Gets the longest retry delay, from <see cref="Backoff"/> to one day. The default is one hour, or <see cref="Backoff"/> if that is
    /// longer.
    /// </summary>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>
    /// Gets the time limit for each attempt, from 1 millisecond to 7 days. The default is the handler's
    /// <see cref="SwimTaskAttribute.Timeout"/> if that is set, or 30 minutes.
    /// </summary>
    /// <remarks>
    /// For a workflow method, the limit applies to the whole run and can be up to 3,650 days. By default, a run has no time limit.
    /// </remarks>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Gets the concurrency key. Jobs in a namespace that have the same concurrency key run one at a time. The default is no key.
    /// </summary>
    /// <remarks>
    /// A concurrency key has 1 to 256 characters. The limit is not a distributed lock: it can be exceeded, for example during a network
    /// partition. See docs/guide/concurrency.md.
    /// </remarks>
    public string? ConcurrencyKey { get; init; }

    /// <summary>
    /// Gets the namespace in which to store the job. The default is an empty string, which selects the default namespace.
    /// </summary>
    public string Namespace { get; init; } = "";

    internal static JobOptions Default { get; } = new();
}
