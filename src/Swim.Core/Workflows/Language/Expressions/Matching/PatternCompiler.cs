namespace Swim.Core.Workflows;

/// <summary>
/// Compiles a regular expression in RE2 syntax, which CEL requires, to the automaton that <c>PatternMatcher</c> runs. Syntax errors are
/// recorded in the <c>PatternReader</c>.
/// </summary>
internal sealed class PatternCompiler(PatternReader reader, StepBudget budget)
{
    private const int StateSteps = 4;

    private (bool IgnoresCase, bool IsMultiline, bool DotMatchesNewline) _flags;

    public PatternState[] Compile()
    {
        var states = ReadAlternation(0);
        if (!reader.Rest.IsEmpty) reader.Fail("a ')' that closes nothing");
        return [.. states];
    }

    /// <summary>
    /// Compiles alternatives. Each branch but the last starts with a fork to the next branch, and ends with a jump to the common end.
    /// </summary>
    private List<PatternState> ReadAlternation(int depth)
    {
        var (states, exits) = (new List<PatternState>(), new List<int>());
        var branch = ReadSequence(depth);
        for (; reader.TryTake("|"); branch = ReadSequence(depth))
        {
            // The `default` state is a placeholder for the jump, whose distance isn't known yet.
            Append(states, [PatternState.Fork(1, branch.Count + 2), .. branch, default]);
            exits.Add(states.Count - 1);
        }
        Append(states, branch);
        foreach (var exit in exits) states[exit] = PatternState.Jump(states.Count - exit);
        return states;
    }

    private List<PatternState> ReadSequence(int depth)
    {
        var states = new List<PatternState>();
        while (reader.Rest is [not ('|' or ')'), ..])
        {
            if (reader.ReadCount() is not null) reader.Fail("a repetition of nothing");
            var part = reader.TryTake("(") ? ReadGroup(depth + 1) : [ReadAtom()];
            if (reader.ReadCount() is var (min, max)) Repeat(states, part, min, max);
            else Append(states, part);
        }
        return states;
    }

    /// <summary>
    /// Appends the required copies of a part, and then either optional copies up to <c>max</c>, or a loop if there is no maximum.
    /// </summary>
    private void Repeat(List<PatternState> states, List<PatternState> part, int min, int? max)
    {
        // Lazy repetitions are accepted and treated as greedy, because that doesn't change whether there is a match.
        reader.TryTake("?");
        if (max < min) reader.Fail("a count that ends before it starts");
        var copies = max ?? Math.Max(1, min);
        for (var i = 0; i < copies && reader.Error is null; i++)
        {
            if (i >= min) Append(states, [PatternState.Fork(1, (copies - i) * (part.Count + 1))]);
            Append(states, part);
        }
        if (max is null) Append(states, [PatternState.Fork(1, -part.Count)]);
    }

    private List<PatternState> ReadGroup(int depth)
    {
        if (depth > ExpressionLimits.LevelsMax) reader.Fail($"more than {ExpressionLimits.LevelsMax} levels");
        var outerFlags = _flags;
        if (reader.TryTake("?P<") || reader.TryTake("?<"))
        {
            while (reader.Rest is [var character, ..] && CharacterSet.IsWordCharacter(character)) reader.Skip(1);
            if (!reader.TryTake(">")) reader.Fail("a lookbehind or a bad name of a group");
        }
        else if (reader.TryTake("?"))
        {
            ReadFlags(on: true);
            if (reader.TryTake("-")) ReadFlags(on: false);

            // A group with only flags, such as (?i), leaves them in effect for the rest of the enclosing group.
            if (reader.TryTake(")")) return [];
            if (!reader.TryTake(":")) reader.Fail("a lookahead or an unknown flag");
        }
        var states = ReadAlternation(depth);
        if (!reader.TryTake(")")) reader.Fail("a '(' that is not closed");
        _flags = outerFlags;
        return states;
    }

    private void ReadFlags(bool on)
    {
        while (true)
        {
            if (reader.TryTake("i")) _flags.IgnoresCase = on;
            else if (reader.TryTake("m")) _flags.IsMultiline = on;
            else if (reader.TryTake("s")) _flags.DotMatchesNewline = on;
            else return;
        }
    }

    private PatternState ReadAtom()
    {
        if (ReadAnchor() is { } anchor) return new PatternState(Anchor: anchor);
        if (!reader.TryTake(".")) return new PatternState(reader.ReadSet(_flags.IgnoresCase));
        return new PatternState(new CharacterSet(_flags.DotMatchesNewline ? [] : [('\n', '\n')], negated: true, ignoresCase: false));
    }

    private Func<int, int, bool>? ReadAnchor()
    {
        if (_flags.IsMultiline && reader.TryTake("^")) return (before, _) => before is -1 or '\n';
        if (_flags.IsMultiline && reader.TryTake("$")) return (_, after) => after is -1 or '\n';
        if (reader.TryTake("^") || reader.TryTake(@"\A")) return (before, _) => before == -1;
        if (reader.TryTake("$") || reader.TryTake(@"\z")) return (_, after) => after == -1;
        if (reader.TryTake(@"\b")) return (before, after) => CharacterSet.IsWordCharacter(before) != CharacterSet.IsWordCharacter(after);
        if (reader.TryTake(@"\B")) return (before, after) => CharacterSet.IsWordCharacter(before) == CharacterSet.IsWordCharacter(after);
        return null;
    }

    private void Append(List<PatternState> states, List<PatternState> part)
    {
        budget.Spend(1 + StateSteps * part.Count);
        states.AddRange(part);
        if (states.Count > ExpressionLimits.PatternSizeMax)
            reader.Fail($"more than {ExpressionLimits.PatternSizeMax} parts once its repetitions are written out");
    }
}
