using Swim.Client.Syntax;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Holds the random idempotency keys that a node has suggested for this client's next submissions. A workflow with such a key is planned by
/// that node, so its calls aren't forwarded. Each key is handed out once, and an outdated one is merely as good as any random key. This
/// class is thread-safe.
/// </summary>
internal sealed class SuggestedKeys(TimeProvider time)
{
    // Each submission takes one key and brings one back, so the number needed is that of concurrent callers.
    private const int KeysPerNamespaceMax = 1_024;
    private const int NamespacesMax = 16;

    // Processes that are restored from one snapshot would otherwise use the same keys. Only the wall clock reveals such a restore.
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<(string Key, DateTimeOffset ReceivedAt)>> _byNamespace = new(StringComparer.Ordinal);

    /// <summary>Returns the oldest recent key for the namespace, or null if there is none.</summary>
    public string? TryTake(string @namespace)
    {
        var now = time.GetUtcNow();
        lock (_lock)
        {
            if (!_byNamespace.TryGetValue(@namespace, out var keys)) return null;
            while (keys.TryDequeue(out var suggestion))
            {
                if ((now - suggestion.ReceivedAt).Duration() < AgeMax) return suggestion.Key;
            }

            return null;
        }
    }

    /// <summary>Adds a node's suggestion, unless it is empty or malformed.</summary>
    public void Add(string @namespace, string key)
    {
        if (!GeneratedKeyFormat.Matches(key)) return;
        lock (_lock)
        {
            if (!_byNamespace.TryGetValue(@namespace, out var keys))
            {
                if (_byNamespace.Count == NamespacesMax) _byNamespace.Clear();
                _byNamespace[@namespace] = keys = [];
            }

            if (keys.Count < KeysPerNamespaceMax) keys.Enqueue((key, time.GetUtcNow()));
        }
    }
}
