namespace Swim.Core.Scheduling;

/// <summary>
/// A <see cref="FairQueue{TItem, TLine}"/> whose lines (queues for one key) don't compete with each other. Limits use it, with one line for
/// each concurrency key. Most keys have only one waiting task, so a full line is built only when a second task arrives, which saves memory.
/// </summary>
internal sealed class KeyedQueue<TItem, TLine>(TimeSpan aging, Func<TLine, string> nameOf)
    where TItem : class
    where TLine : class
{
    private readonly FairQueue<TItem, TLine> _shared = new(aging, nameOf);
    private readonly Dictionary<TLine, (TItem Item, Precedence Precedence)> _soleItems = [];
    private readonly Dictionary<TItem, TLine> _lineBySoleItem = [];

    public TItem? FirstOf(TLine line) => _soleItems.TryGetValue(line, out var only) ? only.Item : _shared.FirstOf(line)?.Item;

    public TLine? LineOf(TItem item) => _lineBySoleItem.GetValueOrDefault(item) ?? _shared.Find(item)?.Line.Key;

    public void Enter(TItem item, TLine line, Precedence precedence)
    {
        Leave(item);
        if (FirstOf(line) is null)
        {
            _soleItems[line] = (item, precedence);
            _lineBySoleItem[item] = line;
            return;
        }

        if (_soleItems.Remove(line, out var first))
        {
            _lineBySoleItem.Remove(first.Item);
            _shared.Enter(first.Item, line, first.Precedence);
        }

        _shared.Enter(item, line, precedence);
    }

    public void Leave(TItem item)
    {
        if (_lineBySoleItem.Remove(item, out var line)) _soleItems.Remove(line);
        else _shared.Leave(item);
    }

    /// <summary>Removes an item that has been served, and charges its fairness key.</summary>
    public void Serve(TItem item)
    {
        if (_shared.Find(item) is { } entry) _shared.Serve(entry);
        else Leave(item);
    }

    public void Age(long nowMs) => _shared.Age(nowMs);
}
