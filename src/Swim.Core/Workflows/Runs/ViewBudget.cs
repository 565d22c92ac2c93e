using Swim.Core.Contract;

namespace Swim.Core.Workflows;

/// <summary>
/// An amount of space in a workflow view, whose size is limited so that it fits into one response. It represents either the space that
/// remains for further tasks, or the space that tasks have used.
/// </summary>
/// <param name="Outputs">The bytes of task outputs.</param>
/// <param name="Messages">The characters of error messages.</param>
/// <param name="Attempts">The bytes of past attempts.</param>
internal record struct ViewBudget(long Outputs, long Messages, long Attempts)
{
    /// <summary>The space of a whole view.</summary>
    public static readonly ViewBudget Full = new(WorkflowViews.OutputsBytesMax, WorkflowViews.MessagesLengthMax,
        AttemptView.InViewBytesMax);

    /// <summary>Adds two amounts.</summary>
    public static ViewBudget operator +(ViewBudget left, ViewBudget right) =>
        new(left.Outputs + right.Outputs, left.Messages + right.Messages, left.Attempts + right.Attempts);

    /// <summary>Subtracts one amount from another.</summary>
    public static ViewBudget operator -(ViewBudget left, ViewBudget right) =>
        new(left.Outputs - right.Outputs, left.Messages - right.Messages, left.Attempts - right.Attempts);
}
