namespace Swim.Node.Hosting;

/// <summary>
/// Holds a little of a limited heap, and frees it at the first <see cref="OutOfMemoryException"/> on any thread. Otherwise the node's
/// background work would fail too until the culprit has unwound, and a failure inside an <c>await</c> can abort the process.
/// </summary>
internal static class HeapReserve
{
    private const int BytesMax = 8 << 20;
    private const int HeapFraction = 64;

    // There is no type initializer, because one that fails on a full heap fails permanently.
    private static volatile byte[]? _reserve;
    private static long? _limit;

    /// <summary>Takes the reserve, unless it is held already or the heap is still nearly full.</summary>
    public static void Replenish()
    {
        try
        {
            var limit = _limit ??= Subscribe();
            if (limit == 0 || _reserve is not null || GC.GetTotalMemory(forceFullCollection: false) > limit / 8 * 7) return;
            _reserve = GC.AllocateUninitializedArray<byte>((int)Math.Min(BytesMax, limit / HeapFraction));
        }
        catch (OutOfMemoryException)
        {
            // The next call tries again.
        }
    }

    // Returns the heap's limit, which is 0 unless a setting or a container sets one.
    private static long Subscribe()
    {
        if (GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is not (long limit and > 0)) return 0;
        // When the heap is full, the runtime raises this event without arguments.
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
        {
            if (thrown?.Exception is null or OutOfMemoryException) _reserve = null;
        };
        return limit;
    }
}
