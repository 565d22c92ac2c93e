using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;
using Swim.Node.Configuration;
using Swim.Node.Security;
using Swim.Node.Transport;
using Swim.Node.Transport.Sealing;

namespace Swim.Node.Hosting;

/// <summary>What the gRPC services need of their node.</summary>
internal sealed record NodeParts(
    NodeOptions Options, NodeId Self, string Name, ulong ClusterId, long StartedTicks, MembershipLoop Membership, StateLoop State, Counters Counters)
{
    /// <summary>Places for followers of workflows.</summary>
    public WatchPlaces Watches { get; } = new();

    /// <summary>Takes the node out of its cluster.</summary>
    public required Departure Departure { get; init; }

    /// <summary>Notices a loop that stands still.</summary>
    public required Stalls.Watchdog Watchdog { get; init; }

    /// <summary>Memory for the documents that are being checked.</summary>
    public ReadingRoom Reading { get; } = new(Options.Memory);

    /// <summary>To the other nodes.</summary>
    public required PeerChannels Channels { get; init; }

    /// <summary>The keys that packets are sealed with; null where the node has none.</summary>
    public KeyKeeper? Keys { get; init; }

    /// <summary>Null without TLS.</summary>
    public NodeSecurity? Security { get; init; }

    /// <summary>The pools of this node's MCP servers, whether they are connected or not.</summary>
    public IReadOnlyList<string> McpPools { get; init; } = [];

    /// <summary>Cancelled when the node begins to stop.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>True while it has joined, its clock is not off, and its disk takes what it writes: new work is best sent here.</summary>
    public bool IsReady => Membership.IsReady && !State.IsClockOff && !State.IsDiskFull && Watchdog.Stall is null;

    /// <summary>True when a member that is up, or this node, can run <paramref name="tool"/>.</summary>
    public bool CanSomebodyRun(string tool) =>
        ToolCatalog.CapabilityFor(tool) is not { } capability || Membership.Members.Members.Values.Any(member => member.IsLive && member.Meta.Has(capability));
}
