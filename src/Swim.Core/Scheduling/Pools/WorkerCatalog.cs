using Swim.Core.Contract;

namespace Swim.Core.Pools;

/// <summary>All that the workers of the sender serve. Sent to each member until it is acknowledged.</summary>
/// <param name="Epoch">The sender's boot counter.</param>
/// <param name="Version">Grows with each change.</param>
/// <param name="Groups">Ascending by number.</param>
public sealed record WorkerCatalog(ulong Epoch, long Version, IReadOnlyList<WorkerGroup> Groups) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>The sender has a catalog of the receiver.</summary>
/// <param name="Epoch">The sender's boot counter: its next life has none.</param>
/// <param name="CatalogEpoch">That of the catalog.</param>
/// <param name="Version">That of the catalog.</param>
public sealed record WorkerCatalogAck(ulong Epoch, ulong CatalogEpoch, long Version) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
