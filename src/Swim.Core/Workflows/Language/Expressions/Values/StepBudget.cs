namespace Swim.Core.Workflows;

/// <summary>
/// Limits the time and memory of one evaluation of an expression. Every operation charges a deterministic number of steps, and does so in
/// advance if its work could be large. An exhausted budget throws, so unlike an <c>ErrorValue</c>, no operator can ignore it.
/// <paramref name="canAllocate"/> is called with the estimated bytes allocated so far, because a small node may have less memory than the
/// steps allow.
/// </summary>
internal sealed class StepBudget(Func<long, bool>? canAllocate = null)
{
    private const int BytesPerBuildStep = 6;
    private const int ElementSteps = 8;
    private const int ReadCharactersPerStep = 8;
    private const int BuiltCharactersPerStep = 2;
    private const int VectorCharacters = 64;

    private long _remainingSteps = ExpressionLimits.StepsMax;
    private long _allocatedBytes;

    public long Spent => ExpressionLimits.StepsMax - Math.Max(0, _remainingSteps);

    public void Spend(long steps)
    {
        if ((_remainingSteps -= steps) < 0) throw Exhausted();
    }

    /// <summary>Charges for allocating elements of a list or map.</summary>
    public void ChargeElements(long count) => ChargeAllocation(Math.Min(count, ExpressionLimits.StepsMax) * ElementSteps);

    /// <summary>Charges for allocating a string.</summary>
    public void ChargeNewText(long characters) => ChargeAllocation(1 + characters / BuiltCharactersPerStep);

    /// <summary>Charges for one pass over a string.</summary>
    public void ChargeTextScan(long characters) => Spend(1 + characters / ReadCharactersPerStep);

    /// <summary>Charges for the worst case of a substring search, in which the part almost matches at every position.</summary>
    public void ChargeSearch(string text, string part) =>
        ChargeTextScan(Math.Max(0L, text.Length - part.Length) * (1 + part.Length / VectorCharacters));

    /// <summary>
    /// Charges for entering a list or map that is nested in <paramref name="depth"/> others, and enforces the depth limit. Every recursion
    /// over values must call this method.
    /// </summary>
    public void ChargeNesting(int depth)
    {
        Spend(1);
        if (depth >= DocumentLimits.DepthMax)
            throw new ExpressionException($"A value of the expression is nested deeper than {DocumentLimits.DepthMax} levels.");
    }

    private void ChargeAllocation(long steps)
    {
        Spend(steps);
        _allocatedBytes += steps * BytesPerBuildStep;
        if (canAllocate?.Invoke(_allocatedBytes) == false)
            throw new ExpressionException("The expression needs more memory than this node has.");
    }

    private static ExpressionException Exhausted() =>
        new($"The expression needs more than {ExpressionLimits.StepsMax} steps; do this work in a task.");
}
