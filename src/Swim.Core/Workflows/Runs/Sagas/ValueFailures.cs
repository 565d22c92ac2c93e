using Swim.Core.Cells;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Runs.Sagas;

/// <summary>
/// The failures of an undo that come from a value: what it was given does not fit, or what it returned cannot be stored. A retry has the
/// same values, so the other undos would wait for ever.
/// </summary>
internal static class ValueFailures
{
    private static readonly HashSet<string> Codes =
    [
        ArgumentResolver.PathNotFound, ArgumentResolver.TooLarge, FlowCodes.ExpressionFailed, FlowCodes.UndoWithoutValues.Code,
        ToolFailureCode.InvalidArgument, MemoryShares.NotEnough, ToolFailureCode.ResultTooLarge, "INVALID_RESULT",
    ];

    public static bool Has(string code) => Codes.Contains(code);
}
