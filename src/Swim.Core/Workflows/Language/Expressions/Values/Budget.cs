using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>
/// The steps that one evaluation has left, and the prices. Work is paid before it is done, so this bounds time and memory. Running
/// out ends the evaluation; no operator can overlook it as it can a failure. <paramref name="mayBuild"/> is asked with the bytes
/// of all that was built so far: a small node has less room than the steps allow.
/// </summary>
internal sealed class Budget(Func<long, bool>? mayBuild = null)
{
    private const int BytesPerBuildStep = 6;
    private const int ElementSteps = 8;
    private const int ReadCharactersPerStep = 8;
    private const int BuiltCharactersPerStep = 2;
    private const int VectorCharacters = 64;

    private long _left = ExpressionLimits.StepsMax;
    private long _built;

    public long Spent => ExpressionLimits.StepsMax - Math.Max(0, _left);

    public void Spend(long steps)
    {
        if ((_left -= steps) < 0) throw Exhausted();
    }

    public void BuildElements(long count) => Build(Math.Min(count, ExpressionLimits.StepsMax) * ElementSteps);

    public void BuildText(long characters) => Build(1 + characters / BuiltCharactersPerStep);

    public void ReadText(long characters) => Spend(1 + characters / ReadCharactersPerStep);

    /// <summary>The worst case: the part nearly matches at every place.</summary>
    public void Search(string text, string part) =>
        ReadText(Math.Max(0L, text.Length - part.Length) * (1 + part.Length / VectorCharacters));

    /// <summary>
    /// Entering a list or map that stands inside <paramref name="depth"/> others. Every recursion over values passes here.
    /// </summary>
    public void Descend(int depth)
    {
        Spend(1);
        if (depth >= DocumentLimits.DepthMax)
            throw new ExpressionException($"A value of the expression is nested deeper than {DocumentLimits.DepthMax} levels.");
    }

    private void Build(long steps)
    {
        Spend(steps);
        _built += steps * BytesPerBuildStep;
        if (mayBuild?.Invoke(_built) == false) throw new ExpressionException("The expression needs more memory than this node has.");
    }

    private static ExpressionException Exhausted() =>
        new($"The expression needs more than {ExpressionLimits.StepsMax} steps; do this work in a task.");
}
