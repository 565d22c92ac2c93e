namespace Swim.Core.Workflows.Control;

/// <summary>When a child is complete. <paramref name="Number"/> is the count or percentage of the rules that have one.</summary>
public readonly record struct Completion(CompletionRule Rule, decimal Number = 0)
{
    /// <summary>True where the other elements are stopped once it is met.</summary>
    public bool EndsEarly => Rule is CompletionRule.First or CompletionRule.AtLeast or CompletionRule.Majority;

    /// <summary>Whether the counts meet it. Of a majority they tell only that there can be one.</summary>
    internal bool IsMet(int total, int succeeded, int failed) => Rule switch
    {
        CompletionRule.First => succeeded > 0,
        CompletionRule.AtLeast => succeeded >= Number,
        CompletionRule.Majority => succeeded > total / 2,
        CompletionRule.ToleratePercent => failed <= Number * total / 100,
        _ => failed <= Number,
    };
}

/// <summary>The kinds of <see cref="Completion"/>.</summary>
public enum CompletionRule
{
    /// <summary>No element may fail.</summary>
    All,

    /// <summary>One must succeed.</summary>
    First,

    /// <summary>More than half must give the same output.</summary>
    Majority,

    /// <summary>So many must succeed.</summary>
    AtLeast,

    /// <summary>So many may fail.</summary>
    Tolerate,

    /// <summary>So many in a hundred may fail, rounded down.</summary>
    ToleratePercent,
}
