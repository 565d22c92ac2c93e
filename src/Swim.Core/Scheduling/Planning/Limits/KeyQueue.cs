using Swim.Core.Planning.Queue;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// A <see cref="FairQueue{TItem, TLine}"/> whose lines do not compete with each other. Under most keys only one task waits, so a line is
/// built only for a second one.
/// </summary>
internal sealed class KeyQueue<TItem, TLine>(TimeSpan aging, Func<TLine, string> nameOf)
    where TItem : class
    where TLine : class
{
    private readonly FairQueue<TItem, TLine> _shared = new(aging, nameOf);
    private readonly Dictionary<TLine, (TItem Item, Precedence Precedence)> _alone = [];
    private readonly Dictionary<TItem, TLine> _lineOfAlone = [];

    public TItem? FirstOf(TLine line) => _alone.TryGetValue(line, out var only) ? only.Item : _shared.FirstOf(line)?.Item;

    public TLine? LineOf(TItem item) => _lineOfAlone.GetValueOrDefault(item) ?? _shared.Find(item)?.Line.Key;

    public void Enter(TItem item, TLine line, Precedence precedence)
    {
        Leave(item);
        if (FirstOf(line) is null)
        {
            _alone[line] = (item, precedence);
            _lineOfAlone[item] = line;
            return;
        }

        if (_alone.Remove(line, out var first))
        {
            _lineOfAlone.Remove(first.Item);
            _shared.Enter(first.Item, line, first.Precedence);
        }

        _shared.Enter(item, line, precedence);
    }

    public void Leave(TItem item)
    {
        if (_lineOfAlone.Remove(item, out var line)) _alone.Remove(line);
        else _shared.Leave(item);
    }

    /// <summary>Takes it out, and counts a turn of its fairness key.</summary>
    public void Serve(TItem item)
    {
        if (_shared.Find(item) is { } entry) _shared.Serve(entry);
        else Leave(item);
    }

    public void Age(long nowMs) => _shared.Age(nowMs);
}
