namespace Swim.Core.State;

/// <summary>
/// Limits how much one turn (a batch of inputs) of the state core stores and computes, measured in bytes. All writes of a turn may go into
/// one log record, which has a maximum size. Planning therefore stops when the budget is exhausted, and continues in the next turn.
/// </summary>
internal sealed class TurnBudget
{
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>The cost of a cell in addition to its payload, and of each task of a new child workflow.</summary>
    public const int ItemCost = 64;

    /// <summary>The cost of evaluating a task's values.</summary>
    public const int EvaluationCost = 2_048;

    private long _spent;

    public bool IsExhausted => _spent >= BytesMax;

    /// <summary>True once the turn should accept no further input, so that the rest of the budget is left for planning.</summary>
    public bool IsExhaustedForInputs => _spent >= BytesMax / 4;

    public void Spend(long bytes) => _spent += bytes;

    public void Reset() => _spent = 0;
}
