namespace Swim.Core.Workflows;

/// <summary>
/// A character class in a regular expression: the code points that one <c>PatternState</c> accepts. Case is ignored only for ASCII, because
/// the Unicode tables differ between versions of the runtime.
/// </summary>
internal sealed class CharacterSet((int First, int Last)[] ranges, bool negated, bool ignoresCase)
{
    private const int RangesPerStep = 8;

    public bool Contains(int code, StepBudget budget)
    {
        budget.Spend(ranges.Length / RangesPerStep);
        return negated != (IsInRanges(code) || (ignoresCase && IsLetter(code) && IsInRanges(code ^ ('a' - 'A'))));
    }

    public static bool IsWordCharacter(int code) => IsLetter(code) || code is '_' or (>= '0' and <= '9');

    private static bool IsLetter(int code) => code is (>= 'a' and <= 'z') or (>= 'A' and <= 'Z');

    private bool IsInRanges(int code)
    {
        foreach (var (first, last) in ranges)
        {
            if (code >= first && code <= last) return true;
        }
        return false;
    }
}
