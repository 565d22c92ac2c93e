namespace Swim.Testing.Engine;

/// <summary>
/// A queue for one reader, who sleeps while it is empty. The runtime's queues spin first, which costs more than a short handler does.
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

    /// <summary>From now on the reader does not wait.</summary>
    public void Close()
    {
        lock (_items)
        {
            _isClosed = true;
            Monitor.Pulse(_items);
        }
    }

    /// <summary>The next item; null if none comes within that time.</summary>
    public T? Take(int waitMs)
    {
        lock (_items)
        {
            if (_items.Count == 0 && waitMs != 0 && !_isClosed) Monitor.Wait(_items, waitMs);
            return _items.TryDequeue(out var item) ? item : null;
        }
    }
}
