using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>Says how much repair may ask for, so that copying fills neither the memory nor the disk. Design: docs/internals/history.md.</summary>
internal sealed class CopyPace(ReplicaCall call, CellStore store)
{
    // An ordinary exchange copies less. It must go on, since a node that does not repair deletes nothing.
    private const int ShortDiskBytes = 2 << 20;

    // Under steady load the sealer never rests, and repair must not wait for that.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private long HeldBytes => store.Commons.Memory.Bytes;

    /// <summary>How many buckets of several pages may come at once. None of such a bucket can be sealed before all of it is here.</summary>
    public int Streams => HeldBytes < store.Commons.Shares.SealsAt ? Repairer.StreamsMax : 1;

    private bool IsSealingForRoom => store.History is { CanSeal: true, IsSealingIdle: false } && HeldBytes >= store.Commons.Shares.ShortAt;

    /// <summary>True where the exchange may begin a further bucket, or go on with one that has waited.</summary>
    public bool MayBegin(RepairExchange exchange) => !store.History.IsBehind
        && (!IsSealingForRoom || call.Now.Since(exchange.AskedTicks) >= PauseMax)
        && (!store.History.IsDiskShort || exchange.CopiedBytes < ShortDiskBytes || InjectedBugs.Is(Mutant.CopyFillsShortDisk));
}
