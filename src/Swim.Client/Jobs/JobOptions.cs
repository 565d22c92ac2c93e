namespace Swim.Client.Jobs;

/// <summary>How one job is run. What is null here is up to the handler's <see cref="SwimTaskAttribute"/>, or has its default.</summary>
public sealed record JobOptions
{
    /// <summary>It starts after this time; at once if that is zero or less.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>It starts at this time; at once if that has passed.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>
    /// Names one run, such as <c>remind-7</c>. A second call with this key gives the first job, even if the code or the arguments have
    /// changed, unless <see cref="IfKeyExists"/> says otherwise. Keys are shared in a namespace.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>Gets what the call does if <see cref="Key"/> has been used before. Default <see cref="KeyRule.Once"/>.</summary>
    public KeyRule IfKeyExists { get; init; }

    /// <summary>
    /// Gets the ID of a job or flow in the same namespace that has to succeed first. A <see cref="Delay"/> then counts from its end.
    /// </summary>
    public string? After { get; init; }

    /// <summary>Gets a value indicating whether the job also starts if the one in <see cref="After"/> has failed.</summary>
    public bool EvenIfFailed { get; init; }

    /// <summary>Gets the values that the handler finds in <see cref="TaskContext.Headers"/>: at most 64, of 4 KiB together.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>Default <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>Labels to find it by.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>Failures after which it is FAILED, 1 to 1,000. Default 15, with waits that double from 2 s to 1 h.</summary>
    public int? Attempts { get; init; }

    /// <summary>Gets the wait before the first retry, from zero to one day. Each further wait is twice as long. Default 2 s.</summary>
    public TimeSpan? Backoff { get; init; }

    /// <summary>Gets the longest wait between attempts, up to one day. Default one hour, or <see cref="Backoff"/> if longer.</summary>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>
    /// How long one attempt may run, up to 7 days. Default 30 minutes. For a workflow method it limits the whole run, and has no default.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Of all jobs with this text, one runs at a time.</summary>
    public string? ConcurrencyKey { get; init; }

    /// <summary>Where it lives; empty: the default namespace.</summary>
    public string Namespace { get; init; } = "";

    internal static JobOptions Default { get; } = new();
}
