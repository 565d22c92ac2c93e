using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>The cluster uses a higher level of the workflow language, and that is durable here: for the membership.</summary>
public sealed record LevelRaised(int Level) : Output;

/// <summary>The highest language level that anybody used in this cluster, as the system bucket tells. It never falls.</summary>
internal sealed class ClusterLevel
{
    private long _version;

    /// <summary>0 until something was used that the first release lacks.</summary>
    public int Value { get; private set; }

    /// <summary>Reads the bucket where it changed since the last time; true when the level rose.</summary>
    public bool Refresh(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return false;
        _version = bucket.Version;
        var levels = bucket.Cells.Where(static cell => cell.Key.Kind == CellKind.LevelRaised)
            .Select(static cell => (int)cell.Key.Subkey.A);
        var highest = levels.DefaultIfEmpty(0).Max();
        if (highest <= Value) return false;
        Value = highest;
        return true;
    }
}
