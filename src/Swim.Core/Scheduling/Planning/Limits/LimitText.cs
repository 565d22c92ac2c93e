using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the text that users see about concurrency and rate limits: which tasks hold a limit, and why a limit cancelled a task.
/// </summary>
internal static class LimitText
{
    private const int NamedMax = 4;

    public static string NameOf(PermitAsk request) => $"{request.Task} of workflow {request.Id.Attempt.Workflow}";

    /// <summary>Returns what can be displayed of a key that may contain a sensitive value.</summary>
    public static string WithoutValue(string key) => key.Split('/', 2) switch
    {
        [var name] when WorkerTool.Is(name) => name,
        [var name, _] when WorkerTool.Is(name) => $"{name}/{SensitiveCopies.Placeholder}",
        _ => SensitiveCopies.Placeholder,
    };

    public static string HeldBy(IEnumerable<string> holders, int count) =>
        $"Held by {string.Join(", ", holders.Take(NamedMax))}{(count > NamedMax ? $" and {count - NamedMax} more" : "")}.";

    // Error: LIMIT_REACHED (cancellation). The task reached a limit with `on_limit: cancel_new`.
    // Remedy: To wait instead, use `on_limit: queue`.
    public static TaskFailure Cancellation(Limit limit, PermitAnswer reply) => reply.Verdict == PermitVerdict.Revoked
        ? new TaskFailure("SUPERSEDED", $"A newer task needs {limit.Describe()}. {reply.Why}", false)
        : new TaskFailure("LIMIT_REACHED", $"Cancelled at {limit.Describe()}. {reply.Why}", false);
}
