using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Checks whether the manual retry of a finished workflow conflicts with other workflows: the jobs with the same key, the workflow that it
/// continues, and its own continuations (jobs that start after it has finished). A workflow is outdated if, for example, a newer job has
/// replaced it. A bulk retry skips an outdated workflow, whereas a single retry only gets a warning.
/// </summary>
internal sealed class RetryConflictChecker(KeyHistory history, WorkflowCells job)
{
    /// <summary>The error code for a workflow that a bulk retry skips.</summary>
    public const string Outdated = "OUTDATED";

    private const int ListedMax = 8;

    public Refused? Validate(RetryCommand command)
    {
        if (job.IsOpen) return null;
        if (command.IsBulk && FindOutdatedReason() is { } reason)
            return new Refused(RefusalReason.FailedPrecondition, Outdated, $"{reason} A bulk retry leaves this workflow out.");
        if (job.IsReplaced || job.OthersWithKey() is not [.., var other]) return null;

        // The bulk retry may just have reopened an older job. This one replaces it or waits behind it, so that the newest runs last.
        if (command.IsBulk && IsNewer(job, other)) return null;

        // Error: KEY_TAKEN (retry). A newer workflow with the same job key is still open.
        // Remedy: Wait for that workflow, or cancel it.
        return new Refused(
            RefusalReason.FailedPrecondition, "KEY_TAKEN",
            $"Workflow {other.Id} has the same key and is open. Cancel that one first, or wait for its end.");
    }

    /// <summary>Returns the warnings for a user who retries only this workflow.</summary>
    public IEnumerable<string> Warnings(RetryCommand command)
    {
        if (job.IsOpen || command.IsBulk) yield break;
        if (FindOutdatedReason() is { } reason) yield return $"{reason} This workflow runs anyway, with its original arguments.";
        if (job.Run!.Outcome != WorkflowState.Cancelled) yield break;

        // A parent doesn't list its continuations, so those in history files can't be named.
        var continuations = job.OwningBucket!.Workflows
            .Where(next => next.AwaitedParent?.Id == job.Id && next.Cause == StopCause.ParentCancelled)
            .Select(static next => next.Id).Take(ListedMax).ToList();
        if (continuations.Count == 0 && !job.OwningBucket.HasArchivedEntries) yield break;
        var examples = continuations.Count > 0 ? $", such as {string.Join(", ", continuations)}" : "";
        yield return $"Any continuations that were cancelled with this workflow stay cancelled{examples}. "
            + "To retry them, run: swim bulk retry --state cancelled --error PARENT_CANCELLED";
    }

    private static bool Replaces(WorkflowCells newer, WorkflowCells older) =>
        newer.Submission!.Options?.Policy == KeyPolicy.Replace && IsNewer(newer, older);

    private static bool IsNewer(WorkflowCells candidate, WorkflowCells other) =>
        candidate.HasReusableKey && other.HasReusableKey && candidate.Call > other.Call;

    private string? FindOutdatedReason()
    {
        if (job.Cause == StopCause.ParentGone) return "The workflow that it continues never succeeded.";
        if (job.IsReplaced || history.WasReplacedLater(job) || job.OthersWithKey().Exists(other => Replaces(other, job)))
            return "A newer call with the same key has replaced it.";
        if (history.WasCancelledLater(job)) return "Its key has since been cancelled.";

        // The records of a key, and its later jobs, expire while a failure is kept.
        return job is { HasReleasedKey: true } or { HasKeptMark: true, HasReusableKey: true, IsSuccessor: false }
            ? "It is older than the retention period, so its key may have been used again or cancelled."
            : null;
    }
}
