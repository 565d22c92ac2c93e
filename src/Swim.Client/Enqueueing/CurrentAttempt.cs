using System.Collections.Concurrent;

namespace Swim.Client.Enqueueing;

/// <summary>The attempt whose handler is running. Disposing releases it, because work that a handler has started can outlive it.</summary>
internal sealed class CurrentAttempt(TaskContext context) : IDisposable
{
    private volatile TaskContext? _context = context;
    private ConcurrentDictionary<string, bool>? _cancelledKeys;

    /// <summary>Null once the attempt has ended.</summary>
    public TaskContext? Context => _context;

    public void AddCancelledKey(string key)
    {
        if (_context is not null) LazyInitializer.EnsureInitialized(ref _cancelledKeys, static () => new()).TryAdd(key, true);
    }

    /// <summary>
    /// Returns the workflow that a new job with this key continues, if both have the key. A handler that has cancelled the key itself
    /// wants to start over, so its job continues nothing.
    /// </summary>
    public string? OriginFor(string key) => _cancelledKeys?.ContainsKey(key) == true ? null : _context?.WorkflowId;

    public void Dispose()
    {
        _context = null;
        _cancelledKeys = null;
    }
}
