namespace Swim.Testing.Engine;

/// <summary>
/// A blocking queue for a single reader, which sleeps while the queue is empty. The queues in .NET spin before they block, which costs more
/// CPU time than a short handler does.
/// </summary>
internal sealed class Mailbox<T>
    where T : class
{
    private readonly Queue<T> _items = new();
    private bool _isClosed;

    public void Add(T item)
    {
        lock (_items)
        {
            _items.Enqueue(item);
            Monitor.Pulse(_items);
        }
    }

    /// <summary>Wakes the reader, and makes <c>Take</c> return without waiting from now on.</summary>
    public void Close()
    {
        lock (_items)
        {
            _isClosed = true;
            Monitor.Pulse(_items);
        }
    }

    /// <summary>Returns the next item, or null if none arrives within the given time.</summary>
    public T? Take(int waitMs)
    {
        lock (_items)
        {
            if (_items.Count == 0 && waitMs != 0 && !_isClosed) Monitor.Wait(_items, waitMs);
            return _items.TryDequeue(out var item) ? item : null;
        }
    }
}
