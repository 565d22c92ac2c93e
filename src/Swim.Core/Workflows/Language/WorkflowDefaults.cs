namespace Swim.Core.Workflows;

/// <summary>The values that apply if a document doesn't specify them. The canonical form omits fields that have these values.</summary>
internal static class WorkflowDefaults
{
    /// <summary>The name of a workflow whose document has none.</summary>
    public const string Name = "workflow";

    /// <summary>The time limit for one attempt, 30 seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The delay before the first retry, 200 milliseconds.</summary>
    public static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest retry delay, 30 seconds. If the first delay is longer, that delay is the limit instead.</summary>
    public static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    /// <summary>The policy with a single attempt. Its delays apply only to attempts that are repeated after a loss.</summary>
    public static readonly RetryPolicy NoRetry = new(1, Backoff, MaxBackoff);

    /// <summary>
    /// Returns the timeout of a task that doesn't specify one. For a worker's tool it is zero, because a handler's own timeout isn't part
    /// of the definition.
    /// </summary>
    internal static TimeSpan TimeoutOf(TaskNeed need) => need.IsForWorker ? TimeSpan.Zero : Timeout;
}
