using Swim.Core.Primitives;
using Swim.Core.Workflows.Tools;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Stalls;
using Swim.Node.Observability;
using Swim.Node.Sealing;
using Swim.Node.Security;
using Swim.Node.Transport;

namespace Swim.Node.Serving;

/// <summary>What the services need of their node.</summary>
internal sealed record NodeParts(
    NodeOptions Options, NodeId Self, string Name, ulong ClusterId, long StartedTicks, MembershipLoop Membership, StateLoop State, Counters Counters)
{
    /// <summary>Places for followers of workflows.</summary>
    public WatchPlaces Watches { get; } = new();

    /// <summary>Takes the node out of its cluster.</summary>
    public required Departure Departure { get; init; }

    /// <summary>Notices a loop that stands still.</summary>
    public required Watchdog Watchdog { get; init; }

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
    public bool IsReady => WhyNotReady is null;

    /// <summary>What keeps it from being ready, and what to do; null while it is ready.</summary>
    public string? WhyNotReady =>
        Watchdog.Stall is { } stall ? $"{stall} Restart the node."
        : !Membership.IsReady ? "The node has not joined the cluster: none of its seeds has answered. Check the seeds."
        : State.IsClockOff ? "The node's clock differs from the cluster's; it accepts no writes. Correct the clock."
        : State.IsDiskFull ? "The node's disk is full; it accepts no writes. Free some space."
        : null;

    /// <summary>True when a member that is up, or this node, can run <paramref name="tool"/>.</summary>
    public bool CanSomebodyRun(string tool) =>
        ToolCatalog.CapabilityFor(tool) is not { } capability || Membership.Members.Members.Values.Any(member => member.IsLive && member.Meta.Has(capability));
}
