using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Tells the membership protocol that the cluster now uses a higher language level, and that this fact is durable on this node.
/// </summary>
internal sealed record LevelRaised(int Level) : Output;

/// <summary>
/// Caches the cluster's language level, which is the version of the features that every member must support. The value comes from the
/// system bucket, which holds cluster-wide state, and never decreases.
/// </summary>
internal sealed class ClusterLevel
{
    private List<(int Level, long SinceMs)> _raises = [];
    private long _bucketVersion;
    private int _reported;

    /// <summary>The level in use.</summary>
    public int Value => Math.Max(Stored, ClusterVersion.Minimum);

    /// <summary>The highest level that has a cell, or 0.</summary>
    public int Stored { get; private set; }

    /// <summary>Returns true if the cluster may store and send what needs this level.</summary>
    public bool IsActive(int level) => level <= Value;

    /// <summary>Returns when the cluster began to use a level above the minimum, in Unix milliseconds, or null if it hasn't yet.</summary>
    public long? ActiveSinceMs(int level) => _raises.Where(raise => raise.Level >= level).Min(static raise => (long?)raise.SinceMs);

    /// <summary>Returns true if the cluster used this level, which is above the minimum, at the given time.</summary>
    public bool WasActiveAt(int level, long unixMs) => ActiveSinceMs(level) <= unixMs;

    /// <summary>Rereads the system bucket if it has changed. Returns true if the stored level has increased since the last call.</summary>
    public bool Refresh(CellStore store)
    {
        if (Read(store) <= _reported) return false;
        _reported = Stored;
        return true;
    }

    /// <summary>Returns <see cref="Stored"/>, including the cells that the current turn has merged.</summary>
    public int Read(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return Stored;
        _bucketVersion = bucket.Version;

        // Each level that has been used has its own cell, whose subkey is the level.
        _raises = [.. bucket.Cells.Where(static cell => cell.Key.Kind == CellKind.LevelRaised)
            .Select(static cell => ((int)cell.Key.Subkey.A, cell.Timestamp.PhysicalMs))];
        return Stored = Math.Max(Stored, _raises.Select(static raise => raise.Level).DefaultIfEmpty(0).Max());
    }
}
