using Swim.Client;

namespace Swim.Node.Hosting;

/// <summary>
/// Holds a little of a limited heap, and frees a part of it whenever an allocation fails on any thread. Handling an
/// <see cref="OutOfMemoryException"/> needs memory, and a second failure inside an <c>await</c> aborts the process.
/// </summary>
/// <remarks>The code that fills the heap may not be the first to fail. If everything were freed at once, it would take that too.</remarks>
internal static class HeapReserve
{
    private const int Parts = 8;
    private const int PartBytesMax = 1 << 20;
    private const int HeapFraction = 32;

    // There is no type initializer, because one that fails on a full heap fails permanently.
    private static byte[]?[]? _parts;
    private static long? _limit;
    private static int _freedAtCollection;

    /// <summary>Takes the missing parts, unless the heap is still nearly full.</summary>
    public static void Replenish()
    {
        try
        {
            var parts = _parts ??= new byte[Parts][];
            var limit = _limit ??= Subscribe();
            if (limit == 0 || parts[0] is not null || GC.GetTotalMemory(forceFullCollection: false) > limit / 8 * 7) return;
            for (var at = Parts - 1; at >= 0; at--)
                parts[at] ??= GC.AllocateUninitializedArray<byte>((int)Math.Min(PartBytesMax, limit / HeapFraction / Parts));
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
        // This initializes the types that the handler uses, while there is room.
        FreePart();
        // When the heap is full, the runtime raises this event without arguments.
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
        {
            if (thrown?.Exception is null or OutOfMemoryException) FreePart();
        };
        return limit;
    }

    // A failed allocation follows a full collection. A rethrow doesn't, and frees nothing more.
    private static void FreePart()
    {
        var collections = GC.CollectionCount(GC.MaxGeneration);
        if (OutOfMemory.IsProbing || Interlocked.Exchange(ref _freedAtCollection, collections) == collections) return;
        for (var at = 0; at < Parts; at++)
        {
            if (Interlocked.Exchange(ref _parts![at], null) is not null) return;
        }
    }
}
