using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The cell that a node without any data writes before it serves, if its release supports more than the minimum language level. It lets a
/// new cluster reach that level even if all of its nodes restart first. The payload is the same as in the cell of a level.
/// </summary>
internal static class NewClusterCell
{
    public static CellKey KeyOf(int level) => new(SystemCells.Id, CellKind.NewCluster, new Subkey((ulong)level));

    public static bool Exists(CellStore store, int level)
    {
        var key = KeyOf(level);
        return store.Find(Buckets.System)?.Find(key.Workflow)?.Find(key.Kind, key.Subkey) is not null;
    }
}
