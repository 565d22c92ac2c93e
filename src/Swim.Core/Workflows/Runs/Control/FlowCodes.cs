using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// The error codes and standard failures of control flow: conditions, waits, loops, child workflows and rollbacks. Users see these codes as
/// the errors of tasks.
/// </summary>
internal static class FlowCodes
{
    // Error: CONDITION (cancellation). A [condition](docs/reference/documents.md#conditions) skipped the task.
    // Remedy: None. This is not a failure.
    public const string Condition = "CONDITION";

    // Error: NOT_NEEDED (cancellation). Other tasks met the [completion rule](docs/reference/documents.md#completion) first.
    // Remedy: None. This is not a failure.
    public const string NotNeeded = "NOT_NEEDED";

    public const string Timeout = "TIMEOUT";

    // Error: REJECTED (workflow logic). An [approval](docs/reference/documents.md#approvals) was declined.
    // Remedy: To ask again, retry the task and send a new event.
    public const string Rejected = "REJECTED";

    // Error: SHARED_APPROVAL (workflow logic). An [approval](docs/reference/documents.md#approvals) has the same name as another one of
    // the run, so one signal would answer both.
    // Remedy: Remove repeated items from the loop, or give each approval its own name, and submit the workflow again.
    public const string SharedApproval = "SHARED_APPROVAL";

    // Error: CHILD_FAILED (workflow logic). A loop, group or child workflow didn't succeed.
    // Remedy: Fix its failed tasks, or relax its [completion rule](docs/reference/documents.md#completion).
    public const string ChildFailed = "CHILD_FAILED";

    // Error: NO_MAJORITY (workflow logic). No result was returned by more than half of the `replicas`.
    // Remedy: Compare their results, or add a `fallback`.
    public const string NoMajority = "NO_MAJORITY";

    // Error: EXPRESSION_FAILED (workflow logic). An [expression](docs/reference/expressions.md) couldn't be evaluated.
    // Remedy: Fix the expression, and submit the document again. Use `has` or `default` for optional data.
    public const string ExpressionFailed = "EXPRESSION_FAILED";

    // Error: TOO_MANY_ROUNDS (workflow logic). `until` was still false after `max_rounds` rounds.
    // Remedy: Retry the task. For future runs, increase `max_rounds` or `every`.
    public const string TooManyRounds = "TOO_MANY_ROUNDS";

    // Error: TREE_TOO_LARGE (workflow logic). A loop would create [too many tasks](docs/reference/documents.md#limits).
    // Remedy: Process several items per task, or split the workflow.
    public const string TreeTooLarge = "TREE_TOO_LARGE";

    // Error: ROLLED_BACK (retry). Compensation has started, so you can't retry the tasks or cancel while keeping their effects.
    // Remedy: Submit a new workflow. To keep an effect, run `swim waive`.
    // Error: ROLLED_BACK (workflow logic). A child workflow was rolled back manually, or on the other side of a partition.
    // Remedy: Submit the work again if you still need it.
    public const string RolledBack = "ROLLED_BACK";

    /// <summary>
    /// A child workflow is written in the same log record as the cell that refers to it. If it is still missing after this time, it is
    /// assumed to have been lost with a disk.
    /// </summary>
    public const long LostAfterMs = 60_000;

    // Error: UNDO_IMPOSSIBLE (workflow logic). The output or workflow that a compensation needs has been missing for a minute.
    // Remedy: Reverse the effect manually, and run `swim waive`.
    /// <summary>The failure of a compensation (undo) that needs a task's input or output, if that value isn't available.</summary>
    public static readonly TaskFailure UndoWithoutValues =
        new("UNDO_IMPOSSIBLE", "What the task was given, or gave, is not stored on any node that can be reached.", false);

    // Error: RETRY_LOST (attempt). A manual retry was stored only on a node that has lost its disk or stays unreachable, so the task's
    // idempotency key is unknown.
    // Remedy: Check whether the task has taken effect before you retry it again, because that retry may use a different idempotency key.
    public static readonly TaskFailure RetryLost = new(
        "RETRY_LOST",
        "The manual retry of this task isn't stored on any node that can be reached. Check whether the task has taken effect before you "
        + "retry it again, because that retry may use a different idempotency key.",
        false);

    /// <summary>
    /// Indicates that cells of a parent or child workflow haven't arrived yet. This failure is never stored: the planner tries again later.
    /// </summary>
    public static readonly TaskFailure NotHereYet = new("NOT_YET_HERE", "A related workflow has not arrived on this node yet.", true);
}
