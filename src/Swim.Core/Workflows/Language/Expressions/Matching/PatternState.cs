namespace Swim.Core.Workflows.Expressions.Matching;

/// <summary>
/// A state of the automaton of a pattern. It takes one character of a set; or it checks the characters before and after the place,
/// which are -1 outside the text; or it forks. Targets are distances, so a part can be copied as it is.
/// </summary>
internal readonly record struct PatternState(CharacterSet? Takes = null, Func<int, int, bool>? Checks = null, int One = 1, int Other = 1)
{
    public static PatternState Fork(int one, int other) => new(One: one, Other: other);

    public static PatternState Jump(int distance) => Fork(distance, distance);
}
