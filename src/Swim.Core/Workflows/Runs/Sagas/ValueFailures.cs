using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Recognizes the failures of a compensation that a value has caused: its arguments are invalid or too large, or its result can't be
/// stored. A retry would use the same values and fail again. Such a failure therefore doesn't block the compensations of earlier effects,
/// which would otherwise wait forever.
/// </summary>
internal static class ValueFailures
{
    private static readonly HashSet<string> Codes =
    [
        ArgumentResolver.PathNotFound, ArgumentResolver.TooLarge, FlowCodes.ExpressionFailed, FlowCodes.UndoWithoutValues.Code,
        ToolFailureCode.InvalidArgument, MemoryShares.NotEnough, ToolFailureCode.ResultTooLarge, "INVALID_RESULT",
    ];

    public static bool Contains(string code) => Codes.Contains(code);
}
