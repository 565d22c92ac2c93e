namespace Swim.Node.Hosting;

/// <summary>
/// Holds a little of a limited heap, and frees it at the first <see cref="OutOfMemoryException"/> on any thread. Otherwise the node's
/// background work would fail too until the culprit has unwound, and a failure inside an <c>await</c> can abort the process.
/// </summary>
internal static class HeapReserve
{
    private const int BytesMax = 8 << 20;
    private const int HeapFraction = 64;

    // It is 0 unless a setting or a container limits the heap.
    private static readonly long Limit = GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") as long? ?? 0;

    private static volatile byte[]? _reserve;

    // When the heap is full, the runtime raises this event without arguments.
    static HeapReserve() => AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
    {
        if (thrown?.Exception is null or OutOfMemoryException) _reserve = null;
    };

    /// <summary>Takes the reserve, unless it is held already or the heap is still nearly full.</summary>
    public static void Replenish()
    {
        if (Limit == 0 || _reserve is not null || GC.GetTotalMemory(forceFullCollection: false) > Limit / 8 * 7) return;
        try
        {
            _reserve = GC.AllocateUninitializedArray<byte>((int)Math.Min(BytesMax, Limit / HeapFraction));
        }
        catch (OutOfMemoryException)
        {
            // The next call tries again.
        }
    }
}
