namespace Swim.Core.Workflows;

/// <summary>
/// Compiles and caches the regular expressions of one evaluation. Nothing is shared between evaluations, so the cost in steps never depends
/// on what a node has evaluated before.
/// </summary>
internal sealed class PatternCache(StepBudget budget)
{
    private readonly Dictionary<string, (PatternMatcher? Matcher, string? Error)> _compiled = new(StringComparer.Ordinal);

    public Value Match(string text, string pattern)
    {
        if (!_compiled.TryGetValue(pattern, out var compiled)) _compiled[pattern] = compiled = Compile(pattern);
        if (compiled.Matcher is { } matcher) return matcher.IsFoundIn(text);
        return new ErrorValue(() => $"The pattern '{DocumentPath.Shorten(pattern)}' has {compiled.Error}");
    }

    private (PatternMatcher?, string?) Compile(string pattern)
    {
        if (pattern.Length > ExpressionLimits.PatternLengthMax) return (null, $"more than {ExpressionLimits.PatternLengthMax} characters");
        budget.ChargeElements(8 + 2 * pattern.Length);
        var reader = new PatternReader(pattern);
        var states = new PatternCompiler(reader, budget).Compile();
        return (reader.Error is null ? new PatternMatcher(states, budget) : null, reader.Error);
    }
}
