using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Swim.Core.Primitives;

namespace Swim.Node.Embedding;

/// <summary>
/// Generates idempotency keys for submissions that have none. A key's hash decides the workflow's bucket, and therefore which node plans
/// it, so this class favors keys for preferred buckets. It is thread-safe.
/// </summary>
/// <param name="isPreferred">Returns true if this node prefers new workflows to be in a bucket.</param>
internal sealed class RandomKeyGenerator(Predicate<int> isPreferred)
{
    private const int TriesMax = 16;
    private const int KeysPerBucketMax = 16;

    // The supply grows with its use, so small batches don't pay for a large one.
    private const int GrowthFactor = 8;

    private readonly Lock _lock = new();

    // Pregenerated keys for `_namespace`, sorted by bucket. The keys from index `_next` on are unused.
    private Guid[] _supply = [];
    private string _namespace = "";
    private int _next;

    public string Next(string @namespace)
    {
        var key = Guid.NewGuid().ToString("N");
        for (var tries = 1; tries < TriesMax && !IsPreferred(@namespace, key); tries++) key = Guid.NewGuid().ToString("N");
        return key;
    }

    /// <summary>
    /// Returns random keys in the order of their buckets. Consecutive jobs then share log frames, pushes and acknowledgments, which are
    /// all per bucket, and the buckets still fill evenly.
    /// </summary>
    public string NextInBatch(string @namespace)
    {
        lock (_lock)
        {
            if (@namespace != _namespace) Refill(@namespace, 1);
            else if (_next == _supply.Length) Refill(@namespace, Math.Min(_supply.Length * GrowthFactor, Buckets.Count * KeysPerBucketMax));
            var key = _supply[_next++].ToString("N");
            var limit = Math.Min(_supply.Length, _next + (TriesMax * KeysPerBucketMax));
            while (_next < limit && !IsPreferred(@namespace, key)) key = _supply[_next++].ToString("N");
            return key;
        }
    }

    private bool IsPreferred(string @namespace, string key) => isPreferred(Buckets.BucketOf(WorkflowId.PlaceOf(@namespace, key)));

    private void Refill(string @namespace, int count)
    {
        var keys = new Guid[count];
        RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(keys.AsSpan()));
        // The keys are sorted by placement hash, which determines the bucket. Subtracting `start` makes the order begin at a random hash
        // and wrap around. A process rarely uses up its last supply, so always starting at the first bucket would overload the low buckets.
        var start = WorkflowId.PlaceOf(@namespace, keys[0].ToString("N"));
        Array.Sort(Array.ConvertAll(keys, key => unchecked(WorkflowId.PlaceOf(@namespace, key.ToString("N")) - start)), keys);
        (_supply, _namespace, _next) = (keys, @namespace, 0);
    }
}
