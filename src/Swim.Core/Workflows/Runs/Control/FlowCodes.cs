using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>
/// The error codes and standard failures of control flow: conditions, waits, loops, child workflows and rollbacks. Users see these codes as
/// the errors of tasks.
/// </summary>
internal static class FlowCodes
{
    public const string Condition = "CONDITION";
    public const string NotNeeded = "NOT_NEEDED";
    public const string Timeout = "TIMEOUT";
    public const string Rejected = "REJECTED";
    public const string ChildFailed = "CHILD_FAILED";
    public const string NoMajority = "NO_MAJORITY";
    public const string ExpressionFailed = "EXPRESSION_FAILED";
    public const string TooManyRounds = "TOO_MANY_ROUNDS";
    public const string TreeTooLarge = "TREE_TOO_LARGE";
    public const string RolledBack = "ROLLED_BACK";

    /// <summary>
    /// A child workflow is written in the same log record as the cell that refers to it. If it is still missing after this time, it is
    /// assumed to have been lost with a disk.
    /// </summary>
    public const long LostAfterMs = 60_000;

    /// <summary>The failure of a compensation (undo) that needs a task's input or output, if that value isn't available.</summary>
    public static readonly TaskFailure UndoWithoutValues =
        new("UNDO_IMPOSSIBLE", "What the task was given, or gave, is not stored on any node that can be reached.", false);

    /// <summary>
    /// Indicates that cells of a parent or child workflow haven't arrived yet. This failure is never stored: the planner tries again later.
    /// </summary>
    public static readonly TaskFailure NotHereYet = new("NOT_YET_HERE", "A related workflow has not arrived on this node yet.", true);
}
