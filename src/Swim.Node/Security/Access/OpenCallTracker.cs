namespace Swim.Node.Security.Access;

/// <summary>
/// Tracks the calls in progress, so that a long call can be aborted when its token or certificate is no longer valid. This class is
/// thread-safe.
/// </summary>
internal sealed class OpenCallTracker
{
    // A call survives this many failed checks, so that a call that revokes its own token, or removes its own key, still gets its response.
    private const int GraceChecks = 2;

    // A call is aborted only under this set's lock, because the server reuses the HttpContext of a finished call for the next one.
    private readonly HashSet<Entry> _calls = [];

    /// <summary>Tracks a call until the result is disposed.</summary>
    public IDisposable Add(ApiCall call)
    {
        var entry = new Entry(this, call);
        lock (_calls) _calls.Add(entry);
        return entry;
    }

    public void ForEach(Action<ApiCall> action) => Array.ForEach(Snapshot(), entry => action(entry.Call));

    /// <summary>
    /// Aborts the calls whose credentials have become invalid, and returns their number. A client that retries is told the reason.
    /// </summary>
    public int AbortInvalid(Func<ApiCall, bool> isInvalid) =>
        Snapshot().Count(entry =>
            entry.Call.AuthenticationFailure is null && isInvalid(entry.Call) && ++entry.FailedChecks > GraceChecks && TryAbort(entry));

    private Entry[] Snapshot()
    {
        lock (_calls) return [.. _calls];
    }

    private bool TryAbort(Entry entry)
    {
        lock (_calls)
        {
            if (!_calls.Remove(entry)) return false;
            entry.Call.Http.Abort();
            return true;
        }
    }

    private sealed class Entry(OpenCallTracker tracker, ApiCall call) : IDisposable
    {
        public ApiCall Call => call;

        public int FailedChecks { get; set; }

        public void Dispose()
        {
            lock (tracker._calls) tracker._calls.Remove(this);
        }
    }
}
