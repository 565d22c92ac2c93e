using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>The error codes of control flow.</summary>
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

    /// <summary>Cells of a parent or child are still on their way. Never stored: the planner tries again.</summary>
    public static readonly TaskFailure NotHereYet = new("NOT_YET_HERE", "A related workflow has not arrived on this node yet.", true);
}
