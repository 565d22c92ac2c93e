using Swim.Core.Contract;

namespace Swim.Core.Runs;

/// <summary>How much of a view its tasks may still take, or took.</summary>
/// <param name="Outputs">Bytes of outputs.</param>
/// <param name="Messages">Characters of error messages.</param>
/// <param name="Attempts">Bytes of past attempts.</param>
internal record struct ViewRoom(long Outputs, long Messages, long Attempts)
{
    /// <summary>That of a whole view.</summary>
    public static readonly ViewRoom Full = new(WorkflowViews.OutputsBytesMax, WorkflowViews.MessagesLengthMax, AttemptView.InViewBytesMax);

    /// <summary>Both together.</summary>
    public static ViewRoom operator +(ViewRoom left, ViewRoom right) =>
        new(left.Outputs + right.Outputs, left.Messages + right.Messages, left.Attempts + right.Attempts);

    /// <summary>What is left without the other.</summary>
    public static ViewRoom operator -(ViewRoom left, ViewRoom right) =>
        new(left.Outputs - right.Outputs, left.Messages - right.Messages, left.Attempts - right.Attempts);
}
