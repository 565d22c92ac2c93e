namespace Swim.Node.Security.Access;

/// <summary>The calls under way, so that none outlives the token or the key that let it in.</summary>
internal sealed class OpenCalls
{
    // The call that revokes its own token, or removes its key, should still be answered.
    private const int GraceLooks = 2;

    // Under its own lock: the server gives the context of a call that has ended to the next one.
    private readonly HashSet<Entry> _calls = [];

    /// <summary>Until the result is disposed.</summary>
    public IDisposable Add(ApiCall call)
    {
        var entry = new Entry(this, call);
        lock (_calls) _calls.Add(entry);
        return entry;
    }

    public void ForEach(Action<ApiCall> look) => Array.ForEach(Snapshot(), entry => look(entry.Call));

    /// <summary>Breaks off the calls whose proof has lapsed, and counts them. A client that tries again is told why.</summary>
    public int EndLapsed(Func<ApiCall, bool> hasLapsed) =>
        Snapshot().Count(entry => entry.Call.Doubt is null && hasLapsed(entry.Call) && ++entry.Looks > GraceLooks && TryEnd(entry));

    private Entry[] Snapshot()
    {
        lock (_calls) return [.. _calls];
    }

    private bool TryEnd(Entry entry)
    {
        lock (_calls)
        {
            if (!_calls.Remove(entry)) return false;
            entry.Call.Http.Abort();
            return true;
        }
    }

    private sealed class Entry(OpenCalls all, ApiCall call) : IDisposable
    {
        public ApiCall Call => call;

        public int Looks { get; set; }

        public void Dispose()
        {
            lock (all._calls) all._calls.Remove(this);
        }
    }
}
