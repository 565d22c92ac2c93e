using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>Whether the cluster is paused, as the system bucket tells. A restore writes that, and a person ends it.</summary>
internal sealed class ClusterPause(CellStore store)
{
    public static readonly CellKey Key = new(SystemCells.Id, CellKind.ClusterPaused, default);

    private long _version;
    private DeltaFrame? _frame;

    public bool IsOn => Frame is not null;

    /// <summary>The cell that says so, for another node; null while the cluster is not paused.</summary>
    public DeltaFrame? Frame
    {
        get
        {
            if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return _frame;
            _version = bucket.Version;
            var cell = bucket.Find(Key.Workflow)?.Find(Key.Kind, Key.Subkey);
            var isOn = cell is not null && CellPayloads.Read(cell, static (ref from) => from.ReadBoolean());
            return _frame = isOn ? DeltaFrame.Repair(Buckets.System, [cell!], null) : null;
        }
    }

    public static byte[] Encode(bool isOn) => CellPayloads.Write((ref writer) => writer.Write(isOn));
}
