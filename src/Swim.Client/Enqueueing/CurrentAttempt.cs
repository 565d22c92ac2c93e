using System.Collections.Concurrent;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Refers to the attempt whose handler is running, so that <c>EnqueueHooks</c> can pass the attempt's headers on to the jobs that the
/// handler enqueues. Disposing clears the reference, because work that a handler has started can outlive the attempt.
/// </summary>
internal sealed class CurrentAttempt(TaskContext context, IDisposable? transactionSuppression) : IDisposable
{
    private volatile TaskContext? _context = context;
    private ConcurrentDictionary<string, bool>? _cancelledKeys;

    /// <summary>Gets the attempt's context, or null once the attempt has finished.</summary>
    public TaskContext? Context => _context;

    public void AddCancelledKey(string key)
    {
        if (_context is not null) LazyInitializer.EnsureInitialized(ref _cancelledKeys, static () => new()).TryAdd(key, true);
    }

    /// <summary>
    /// Returns the ID of the running workflow, to send with a new job that has this job key. A full node then still admits the job. If both
    /// have the key, the node also treats them as a chain that one cancellation stops. Returns null if the handler has cancelled the key
    /// itself, because it then wants to start over.
    /// </summary>
    public string? OriginFor(string key) => _cancelledKeys?.ContainsKey(key) == true ? null : _context?.WorkflowId;

    public void Dispose()
    {
        _context = null;
        _cancelledKeys = null;
        transactionSuppression?.Dispose();
    }
}
