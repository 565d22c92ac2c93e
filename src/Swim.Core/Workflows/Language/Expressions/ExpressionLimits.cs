namespace Swim.Core.Workflows;

/// <summary>
/// The limits on the size and cost of an expression. Evaluation cost is measured in steps. All nodes must use the same limits and the same
/// cost for each operation, because these decide whether a task fails.
/// </summary>
internal static class ExpressionLimits
{
    /// <summary>The maximum length of an expression, in UTF-8 bytes.</summary>
    public const int BytesMax = 4096;

    /// <summary>The maximum nesting depth of brackets of any kind. It makes recursion over an expression safe.</summary>
    public const int LevelsMax = 32;

    /// <summary>The maximum number of steps for one evaluation.</summary>
    public const int StepsMax = 10_000_000;

    /// <summary>
    /// The maximum number of steps for all evaluations that produce one value, such as a task's arguments or the outputs of a loop's
    /// elements.
    /// </summary>
    public const int AllStepsMax = 5 * StepsMax;

    /// <summary>The maximum length of a regular expression, in characters.</summary>
    public const int PatternLengthMax = 1024;

    /// <summary>The maximum number of parts in a regular expression after its repetitions are expanded.</summary>
    public const int PatternSizeMax = 5000;
}
