namespace Swim.Core.Cells;

/// <summary>
/// What one turn of the core has stored and computed. All that it stores may be one record of the log, which has a largest size. So
/// planning stops when the budget is spent, and goes on in the next turn.
/// </summary>
internal sealed class CallBudget
{
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>What a cell costs beside its payload, and a task of a new child.</summary>
    public const int OfItem = 64;

    /// <summary>What it costs to evaluate the values of a task.</summary>
    public const int OfEvaluation = 2_048;

    private long _spent;

    public bool IsSpent => _spent >= BytesMax;

    /// <summary>True once a turn is to take no further input.</summary>
    public bool IsSpentOnInputs => _spent >= BytesMax / 4;

    public void Spend(long bytes) => _spent += bytes;

    public void Renew() => _spent = 0;
}
