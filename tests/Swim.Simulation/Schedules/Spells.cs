namespace Swim.Simulation.Schedules;

/// <summary>Stretches of true time, in milliseconds since the start of the run.</summary>
internal sealed class Spells
{
    private readonly List<(long From, long To)> _all = [];

    public void Add(long from, long to)
    {
        if (_all is [.., var last] && last.From <= from && from <= last.To) _all[^1] = (last.From, Math.Max(last.To, to));
        else _all.Add((from, to));
    }

    public bool Touches(long from, long to) => _all.Exists(spell => spell.From <= to && from <= spell.To);

    /// <summary>The end of the first gap of that length, from a time on.</summary>
    public long AfterGap(long from, long length)
    {
        foreach (var spell in _all.Order())
        {
            if (spell.From <= from + length) from = Math.Max(from, spell.To);
        }

        return from + length;
    }

    public Spells With(IEnumerable<(long From, long To)> others)
    {
        var both = new Spells();
        both._all.AddRange(_all.Concat(others));
        return both;
    }
}
