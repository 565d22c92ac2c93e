namespace Swim.Core.Workflows;

/// <summary>
/// The <c>complete</c> setting of a loop or group, which decides when it succeeds. <paramref name="Number"/> is the count or percentage for
/// the rules that need one.
/// </summary>
internal readonly record struct Completion(CompletionRule Rule, decimal Number = 0)
{
    /// <summary>True if the remaining elements are stopped as soon as the rule is met.</summary>
    public bool EndsEarly => Rule is CompletionRule.First or CompletionRule.AtLeast or CompletionRule.Majority;

    /// <summary>
    /// Returns true if the counts meet the rule. For <c>Majority</c>, that only means that a majority is possible, because the outputs must
    /// also be equal.
    /// </summary>
    internal bool IsMet(int total, int succeeded, int failed) => Rule switch
    {
        CompletionRule.First => succeeded > 0,
        CompletionRule.AtLeast => succeeded >= Number,
        CompletionRule.Majority => succeeded > total / 2,
        CompletionRule.ToleratePercent => failed <= Number * total / 100,
        _ => failed <= Number,
    };
}

/// <summary>The rules that a <see cref="Completion"/> can use.</summary>
internal enum CompletionRule
{
    /// <summary>No element may fail.</summary>
    All,

    /// <summary>One element must succeed.</summary>
    First,

    /// <summary>More than half of the elements must return the same output.</summary>
    Majority,

    /// <summary>The given number of elements must succeed.</summary>
    AtLeast,

    /// <summary>The given number of elements may fail.</summary>
    Tolerate,

    /// <summary>The given percentage of elements may fail, rounded down.</summary>
    ToleratePercent,
}
