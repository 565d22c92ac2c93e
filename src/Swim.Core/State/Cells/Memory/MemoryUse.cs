namespace Swim.Core.Cells;

/// <summary>
/// A snapshot of a node's memory usage, with the corrections that archiving requires. <paramref name="Held"/> is the accounted total.
/// <paramref name="Read"/> is the part of it that is used only briefly, such as by loaded archive entries. <paramref name="Freed"/> is the
/// memory that archiving has freed since the last checkpoint, which a restart would need again.
/// </summary>
internal readonly record struct MemoryUse(MemoryShares Shares, long Held, long Read, long Freed)
{
    /// <summary>
    /// The usage without briefly loaded workflows (up to a limit), so that reading an archived workflow doesn't make a task fail.
    /// </summary>
    public long Lasting => Held - Math.Min(Read, Shares.StartOf(MemoryPressure.Critical) - Shares.StartOf(MemoryPressure.Severe));

    /// <summary>
    /// The archived bytes that a restart would load again. They count only once they have made a checkpoint due, because that checkpoint
    /// clears them.
    /// </summary>
    public long Unsaved => Freed >= Shares.OfCheckpoint ? Freed : 0;

    /// <summary>True if a restart would be under severe memory pressure until the next checkpoint completes.</summary>
    public bool AwaitsCheckpoint => Unsaved > 0 && Shares.PressureAt(Lasting + Unsaved) >= MemoryPressure.Severe;

    /// <summary>
    /// Returns true if an archived workflow of this size can be loaded. A small workflow can be loaded at any pressure level, because
    /// deleting it requires that.
    /// </summary>
    public bool CanLoad(long bytes) => Held + Unsaved + bytes <= Shares.StartOf(MemoryPressure.Severe) || Read + bytes <= Shares.OfBuffer;
}
