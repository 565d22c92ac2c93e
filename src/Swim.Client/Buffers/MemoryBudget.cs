namespace Swim.Client.Buffers;

/// <summary>
/// Divides one memory budget between a process's buffers and its cache of workflow method instances. Every <see cref="BufferQuota"/> is
/// charged to the budget, and the cache gets the rest. This class is thread-safe. See docs/internals/state.md.
/// </summary>
internal static class MemoryBudget
{
    private static long _bufferedBytes;
    private static volatile HeapSample? _heap;

    public static long HeapLimit => Heap.Limit;

    // The sample is cached, because the runtime updates these figures only in a garbage collection, and reading them allocates.
    private static HeapSample Heap
    {
        get
        {
            var collections = GC.CollectionCount(0);
            if (_heap is { } cached && cached.Collections == collections) return cached;
            var info = GC.GetGCMemoryInfo();
            return _heap = new(collections, info.TotalAvailableMemoryBytes, info.HeapSizeBytes - info.FragmentedBytes);
        }
    }

    public static void Charge(long bytes) => Interlocked.Add(ref _bufferedBytes, bytes);

    public static long GetCacheLimit() => CacheLimitOf(Heap.Limit, Heap.Used, Interlocked.Read(ref _bufferedBytes));

    /// <summary>
    /// Returns the bytes that the cache may use. The shared budget is a quarter of the heap limit, and shrinks as the heap fills, whether
    /// with workflows or application data.
    /// </summary>
    public static long CacheLimitOf(long heapLimit, long heapUsed, long bufferedBytes)
    {
        var budget = Math.Min(heapLimit / 4, ((heapLimit / 4 * 3) - heapUsed) / 2);
        // Without any cache, every decision replays its whole journal. So a small one remains until the heap is almost full.
        var minimum = Math.Max(0, ((heapLimit / 8 * 7) - heapUsed) / 32);
        return Math.Max(budget - bufferedBytes, minimum);
    }

    private sealed record HeapSample(int Collections, long Limit, long Used);
}
