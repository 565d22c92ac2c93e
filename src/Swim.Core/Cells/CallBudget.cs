namespace Swim.Core.Cells;

/// <summary>
/// What one call of the core has stored and computed. All that it stores is one record of the log, which has a largest size. So planning
/// stops when the budget is spent, and goes on in the next call.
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

    public void Spend(long bytes) => _spent += bytes;

    public void Renew() => _spent = 0;
}
