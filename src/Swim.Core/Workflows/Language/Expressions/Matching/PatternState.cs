namespace Swim.Core.Workflows;

/// <summary>
/// One state in the automaton of a regular expression. A state either consumes one character from <c>Characters</c>, checks an
/// <c>Anchor</c> against the characters before and after the position (-1 outside the text), or forks. The two targets are relative
/// offsets, so a part of an automaton can be copied unchanged.
/// </summary>
internal readonly record struct PatternState(
    CharacterSet? Characters = null, Func<int, int, bool>? Anchor = null, int FirstOffset = 1, int SecondOffset = 1)
{
    public static PatternState Fork(int first, int second) => new(FirstOffset: first, SecondOffset: second);

    public static PatternState Jump(int distance) => Fork(distance, distance);
}
