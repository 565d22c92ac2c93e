namespace Swim.Core.Cells;

/// <summary>A node's memory usage. <paramref name="Read"/> and <paramref name="Freed"/> are defined by the history files.</summary>
internal readonly record struct MemoryUse(MemoryShares Shares, long Held, long Read, long Freed)
{
    /// <summary>Excludes archived workflows that are loaded briefly, so that reading them doesn't make a task fail.</summary>
    public long Lasting => Held - Math.Min(Read, Shares.StartOf(MemoryPressure.Critical) - Shares.StartOf(MemoryPressure.Severe));

    /// <summary>Archived bytes that a restart would load again. They count once they make a checkpoint due, which clears them.</summary>
    public long Unsaved => Freed >= Shares.OfCheckpoint ? Freed : 0;

    public bool AwaitsCheckpoint => Unsaved > 0 && Shares.PressureAt(Lasting + Unsaved) >= MemoryPressure.Severe;

    /// <summary>A small archived workflow can be loaded at any level, because deleting it requires that.</summary>
    public bool CanLoad(long bytes) => Held + Unsaved + bytes <= Shares.StartOf(MemoryPressure.Severe) || Read + bytes <= Shares.OfBuffer;
}
