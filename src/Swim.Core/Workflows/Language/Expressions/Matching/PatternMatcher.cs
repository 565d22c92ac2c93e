namespace Swim.Core.Workflows;

/// <summary>
/// Searches a string for a compiled regular expression, for the expression function <c>matches</c>. It follows all paths through the
/// automaton at once (Thompson 1968), so the time is linear in the text, and it charges the budget for the states that it visits. The .NET
/// engines aren't used because only a clock can stop them, and even the non-backtracking engine can run for most of a minute.
/// </summary>
internal sealed class PatternMatcher(PatternState[] states, StepBudget budget)
{
    private const int VisitsPerStep = 2;

    // For each state, the last round in which it was visited. There is one round for each position in the text.
    private readonly int[] _visitedInRound = new int[states.Length];

    // The states to visit at the current position, and at the next position.
    private Stack<int> _current = new();
    private Stack<int> _next = new();
    private int _round;

    public bool IsFoundIn(string text)
    {
        _current.Clear();
        _next.Clear();
        var before = -1;
        foreach (var rune in text.EnumerateRunes())
        {
            if (Advance(before, rune.Value)) return true;
            before = rune.Value;
        }
        return Advance(before, -1);
    }

    // Processes one position, between the code points before and after (-1 outside the text). State 0 is always added, because a match can
    // start anywhere. Returns true if a path has passed the last state, which is a match.
    private bool Advance(int before, int after)
    {
        var (visits, found) = (1, false);
        _round++;
        for (_current.Push(0); !found && _current.TryPop(out var stateIndex); visits++)
        {
            if (stateIndex == states.Length) found = true;
            else if (_visitedInRound[stateIndex] != _round) Visit(stateIndex, before, after);
        }
        budget.Spend(visits / VisitsPerStep);
        (_current, _next) = (_next, _current);
        return found;
    }

    private void Visit(int stateIndex, int before, int after)
    {
        _visitedInRound[stateIndex] = _round;
        var state = states[stateIndex];
        if (state.Characters is { } set)
        {
            if (set.Contains(after, budget)) _next.Push(stateIndex + 1);
        }
        else if (state.Anchor?.Invoke(before, after) != false)
        {
            _current.Push(stateIndex + state.FirstOffset);
            if (state.SecondOffset != state.FirstOffset) _current.Push(stateIndex + state.SecondOffset);
        }
    }
}
