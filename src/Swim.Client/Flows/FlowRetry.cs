namespace Swim.Client.Flows;

/// <summary>How a step is retried.</summary>
/// <param name="Attempts">Failures after which it is FAILED.</param>
public sealed record FlowRetry(int Attempts)
{
    /// <summary>The first wait. Default 200 ms.</summary>
    public TimeSpan? Backoff { get; init; }

    /// <summary>The longest wait. Default 30 s, or the first where that is longer.</summary>
    public TimeSpan? MaxBackoff { get; init; }

    /// <summary>How the wait grows. By default it doubles.</summary>
    public FlowBackoff Policy { get; init; }

    /// <summary>Each wait is shorter by up to so many in a hundred, so that steps which failed together do not return together.</summary>
    public int JitterPercent { get; init; }

    /// <summary>The error codes that end the step at once. That of an exception is the name of its type.</summary>
    public IReadOnlyList<string> NonRetryable { get; init; } = [];
}

/// <summary>How the wait between attempts grows.</summary>
public enum FlowBackoff
{
    /// <summary>It doubles.</summary>
    Exponential = 0,

    /// <summary>By the first wait.</summary>
    Linear = 1,

    /// <summary>Not at all.</summary>
    Fixed = 2,
}
