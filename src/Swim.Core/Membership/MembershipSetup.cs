using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Specifies a node's identity and the members that it knows at startup. The host passes it to <c>MembershipCore</c>.</summary>
internal sealed record MembershipSetup
{
    /// <summary>The default of <see cref="RemoveDeadAfter"/>.</summary>
    public static readonly TimeSpan UsualRemoveDeadAfter = TimeSpan.FromMinutes(2);

    /// <summary>Gets the node's ID, from its data directory.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Gets the node's epoch, a saved counter that increases with each start. It must be at least 1.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>Gets the metadata that the node announces about itself. It must be valid.</summary>
    public required MemberMeta Meta { get; init; }

    /// <summary>Gets the cluster ID. Messages from other clusters are dropped.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>
    /// Gets the gRPC addresses through which the node joins. A name may resolve to many nodes, including this one. Without seeds, the node
    /// waits for no member.
    /// </summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>The language level that other nodes must announce, until <see cref="MembershipCore.OnLevelRaised"/> raises it.</summary>
    internal int ClusterLevel { get; init; }

    /// <summary>True if the host discovers other members. A new node then waits for them even without seeds.</summary>
    internal bool HasDiscovery { get; init; }

    /// <summary>The time between two rounds of link tests, or null if the host can't perform a <see cref="SendLinkTest"/>.</summary>
    internal TimeSpan? LinkTestPeriod { get; init; }

    /// <summary>True if seeds or discovery may lead to other members.</summary>
    internal bool CanDiscoverPeers => Seeds.Count > 0 || HasDiscovery;

    /// <summary>
    /// Gets a value indicating whether the node is ready immediately even though it has seeds. Use it for the first node of a cluster.
    /// </summary>
    public bool Bootstrap { get; init; }

    /// <summary>
    /// Gets the number of members, in any state and including itself, that a new node must know before it is ready. With 1, the node is
    /// also ready if the seeds resolve only to itself. With the default of 0, it is ready as soon as another member has responded. A
    /// node that reaches a serving member waits for no others.
    /// </summary>
    public int InitialMembers { get; init; }

    /// <summary>
    /// Gets the time for which a dead ephemeral member (one whose disk doesn't outlive its process) must be absent from the seeds'
    /// addresses before an ephemeral node removes it. The default is 2 minutes.
    /// </summary>
    public TimeSpan RemoveDeadAfter { get; init; } = UsualRemoveDeadAfter;

    /// <summary>
    /// Gets a value indicating whether the data directory already belonged to a member. Such a node is ready immediately.
    /// </summary>
    public bool WasMember { get; init; }

    /// <summary>True if a node that knows other members must not continue alone after a restart.</summary>
    internal bool WaitForPeer { get; init; }

    /// <summary>True if <see cref="WaitForPeer"/> applies to this start.</summary>
    internal bool MustReachPeer => WaitForPeer && !HasLeft && Known.Any(member => member.Id != Id && member.State != MemberState.Left);

    /// <summary>
    /// Gets the members that were saved before the restart (see <see cref="PersistKnown"/>). The list is empty at the first start.
    /// </summary>
    public IReadOnlyList<MemberRecord> Known { get; init; } = [];

    /// <summary>The graceful shutdowns that were saved with <see cref="Known"/>.</summary>
    internal StoppedEpochs StoppedEpochs { get; init; } = StoppedEpochs.None;

    /// <summary>
    /// True if the node left a cluster that still had other members. That cluster deletes workflows without waiting for this node, and
    /// would reject old work that the node accepted alone, so the node must join first. An ephemeral node doesn't wait, because it may have
    /// left with the last copy of its data.
    /// </summary>
    internal bool HasLeft => Known.Any(member => member.Id == Id && member is { State: MemberState.Left, Meta.IsEphemeral: false })
        && Known.Any(static member => member.State != MemberState.Left);

    /// <summary>
    /// Gets the object that encrypts and decrypts packets. If it is null, packets are sent unencrypted, and encrypted packets are dropped.
    /// </summary>
    public IPacketSeal? Seal { get; init; }

    /// <summary>
    /// For simulations, the converged member table to start with, in which this node and all others are alive. The nodes of one process
    /// share it. It is null in a real node.
    /// </summary>
    internal MembersSnapshot? ConvergedMembers { get; init; }
}
