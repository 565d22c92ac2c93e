namespace Swim.Core.State;

/// <summary>
/// A snapshot of a node's memory usage, with the corrections that archiving requires. <paramref name="TotalBytes"/> is the accounted total.
/// <paramref name="TransientBytes"/> is the part of it that is used only briefly, such as by loaded archive entries.
/// <paramref name="FreedBytes"/> is the memory that archiving has freed since the last checkpoint, which a restart would need again.
/// </summary>
internal readonly record struct MemoryUsage(MemoryShares Shares, long TotalBytes, long TransientBytes, long FreedBytes)
{
    /// <summary>
    /// The usage without briefly loaded workflows (up to a limit). Tasks fail when this value is too high, and merely reading an archived
    /// workflow must not cause that.
    /// </summary>
    public long LongLivedBytes =>
        TotalBytes - Math.Min(TransientBytes, Shares.ThresholdOf(MemoryPressure.Critical) - Shares.ThresholdOf(MemoryPressure.Severe));

    /// <summary>
    /// The archived bytes that a restart would load again. The value is 0 until they make a checkpoint due, because new work must wait only
    /// for memory that a checkpoint is about to clear.
    /// </summary>
    public long ReplayBytes => FreedBytes >= Shares.CheckpointThreshold ? FreedBytes : 0;

    /// <summary>True if a restart would be under severe memory pressure until the next checkpoint completes.</summary>
    public bool AwaitsCheckpoint => ReplayBytes > 0 && Shares.PressureAt(LongLivedBytes + ReplayBytes) >= MemoryPressure.Severe;

    /// <summary>
    /// Returns true if an archived workflow of this size can be loaded. A small workflow can be loaded at any pressure level, because
    /// deleting it requires that.
    /// </summary>
    public bool CanLoad(long bytes) =>
        TotalBytes + ReplayBytes + bytes <= Shares.ThresholdOf(MemoryPressure.Severe) || TransientBytes + bytes <= Shares.OfBuffer;
}
