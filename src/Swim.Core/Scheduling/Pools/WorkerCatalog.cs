using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>Lists the worker groups of the sending node. It is sent to each member until that member acknowledges it.</summary>
/// <param name="Epoch">The sender's epoch, which increases each time that node starts.</param>
/// <param name="Version">A number that increases with each change within the epoch.</param>
/// <param name="Groups">The groups, ordered by number.</param>
internal sealed record WorkerCatalog(ulong Epoch, long Version, IReadOnlyList<WorkerGroup> Groups) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>Confirms that the sender has received a <c>WorkerCatalog</c>.</summary>
/// <param name="Epoch">The sender's epoch. After a restart, the sender needs the catalog again.</param>
/// <param name="CatalogEpoch">The epoch in the received catalog.</param>
/// <param name="Version">The version of the received catalog.</param>
internal sealed record WorkerCatalogAck(ulong Epoch, ulong CatalogEpoch, long Version) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
