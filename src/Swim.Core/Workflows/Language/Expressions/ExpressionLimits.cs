namespace Swim.Core.Workflows.Expressions;

/// <summary>
/// What an expression may cost. Nodes must agree on these and on all prices in steps: they decide whether a task fails.
/// </summary>
internal static class ExpressionLimits
{
    /// <summary>Length of the text in UTF-8.</summary>
    public const int BytesMax = 4096;

    /// <summary>Brackets of any kind inside each other; recursion over an expression is safe because of it.</summary>
    public const int LevelsMax = 32;

    /// <summary>Work of one evaluation.</summary>
    public const int StepsMax = 10_000_000;

    /// <summary>Work of all evaluations for one value: the arguments of a task, or the outputs of a loop's elements.</summary>
    public const int AllStepsMax = 5 * StepsMax;

    /// <summary>Characters of a regular expression.</summary>
    public const int PatternLengthMax = 1024;

    /// <summary>Parts of a regular expression once its repetitions are written out.</summary>
    public const int PatternSizeMax = 5000;
}
