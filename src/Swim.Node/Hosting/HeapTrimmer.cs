namespace Swim.Node.Hosting;

/// <summary>
/// Runs a compacting garbage collection before a small heap reaches its limit. The runtime counts free regions for small objects toward
/// that limit, and can then fail to allocate a large array although most of the heap is empty. See docs/internals/state.md.
/// </summary>
internal sealed class HeapTrimmer
{
    // The largest heap limit at which trimming is enabled. On a larger heap, a compacting collection would stop the process for too long.
    private const long LimitMax = 256 << 20;

    private readonly long _limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private readonly bool _isDisabled = AppContext.TryGetSwitch("Swim.DisableHeapTrimming", out var isSet) && isSet;
    private long _checkAtAllocatedBytes;
    private long _committedAfterTrim;

    /// <summary>Collects garbage if the heap is close to its limit. The check is cheap enough to run after every batch of inputs.</summary>
    /// <param name="isInApplication">True if the node is embedded in an application, and shares its heap.</param>
    /// <param name="heldBytes">The estimated memory that the node's own workflows use.</param>
    public void TrimIfNeeded(bool isInApplication, long heldBytes)
    {
        if (_isDisabled || _limit > LimitMax || GC.GetTotalAllocatedBytes() < _checkAtAllocatedBytes) return;
        _checkAtAllocatedBytes = GC.GetTotalAllocatedBytes() + (_limit / 128);

        // If an embedded node uses little of the heap, the application has filled it. The node then leaves collections to the runtime.
        if (isInApplication && heldBytes < _limit / 4) return;

        // The runtime reports the committed bytes only as of its last collection.
        var last = GC.GetGCMemoryInfo();
        var grownBytes = Math.Max(0, GC.GetTotalMemory(forceFullCollection: false) - last.HeapSizeBytes + last.FragmentedBytes);
        _committedAfterTrim = Math.Min(_committedAfterTrim, last.TotalCommittedBytes);
        // If the last trim freed little, the next one waits until half of the remaining space is used.
        var threshold = Math.Max(_limit / 4 * 3, (_committedAfterTrim + _limit) / 2);
        if (last.TotalCommittedBytes + grownBytes < threshold) return;

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        _committedAfterTrim = GC.GetGCMemoryInfo().TotalCommittedBytes;
    }
}
