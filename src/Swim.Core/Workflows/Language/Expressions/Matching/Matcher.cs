using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Matching;

/// <summary>
/// Follows all paths of an automaton at once (Thompson 1968): linear in the text, and every state that is visited is paid. The
/// framework's engines can be stopped only by a clock, and even the one without backtracking can run for most of a minute.
/// </summary>
internal sealed class Matcher(PatternState[] states, Budget budget)
{
    private const int VisitsPerStep = 2;

    private readonly int[] _visitedInRound = new int[states.Length];
    private Stack<int> _now = new();
    private Stack<int> _next = new();
    private int _round;

    public bool IsFoundIn(string text)
    {
        _now.Clear();
        _next.Clear();
        var before = -1;
        foreach (var rune in text.EnumerateRunes())
        {
            if (Advance(before, rune.Value)) return true;
            before = rune.Value;
        }
        return Advance(before, -1);
    }

    // True when a path has left the last state.
    private bool Advance(int before, int after)
    {
        var (visits, found) = (1, false);
        _round++;
        for (_now.Push(0); !found && _now.TryPop(out var at); visits++)
        {
            if (at == states.Length) found = true;
            else if (_visitedInRound[at] != _round) Visit(at, before, after);
        }
        budget.Spend(visits / VisitsPerStep);
        (_now, _next) = (_next, _now);
        return found;
    }

    private void Visit(int at, int before, int after)
    {
        _visitedInRound[at] = _round;
        var state = states[at];
        if (state.Takes is { } set)
        {
            if (set.Contains(after, budget)) _next.Push(at + 1);
        }
        else if (state.Checks?.Invoke(before, after) != false)
        {
            _now.Push(at + state.One);
            if (state.Other != state.One) _now.Push(at + state.Other);
        }
    }
}
