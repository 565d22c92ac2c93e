using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Who this node is and whom it knows when it starts.</summary>
public sealed record MembershipSetup
{
    /// <summary>The default of <see cref="RemoveDeadAfter"/>.</summary>
    public static readonly TimeSpan UsualRemoveDeadAfter = TimeSpan.FromMinutes(2);

    /// <summary>Its identity, from the data directory.</summary>
    public required NodeId Id { get; init; }

    /// <summary>Its boot counter: persisted, and one more at every start. At least 1.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>What it says of itself; must be valid.</summary>
    public required MemberMeta Meta { get; init; }

    /// <summary>Messages of other clusters are dropped.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>gRPC addresses to join through: names may stand for many nodes, and for this one. Empty: nobody to wait for.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>True where the host finds the other members: a new node then waits, even without seeds.</summary>
    internal bool HasDiscovery { get; init; }

    /// <summary>True where seeds or the host may lead to other members.</summary>
    internal bool LooksForOthers => Seeds.Count > 0 || HasDiscovery;

    /// <summary>True: ready at once though seeds are named; for the first node of a cluster.</summary>
    public bool Bootstrap { get; init; }

    /// <summary>
    /// A new node is ready only once it knows so many members, in any state and itself among them; with 1 also where the seeds stand for
    /// nobody else. Default 0: as soon as another member has answered.
    /// </summary>
    public int InitialMembers { get; init; }

    /// <summary>How long the seeds must not list a dead ephemeral member before an ephemeral node removes it: 2 minutes.</summary>
    public TimeSpan RemoveDeadAfter { get; init; } = UsualRemoveDeadAfter;

    /// <summary>True when the data directory was a member's before: ready at once.</summary>
    public bool WasMember { get; init; }

    /// <summary>The members saved in an earlier life, see <see cref="PersistKnown"/>; empty at the first start.</summary>
    public IReadOnlyList<MemberRecord> Known { get; init; } = [];

    /// <summary>The orderly stops that were saved with <see cref="Known"/>.</summary>
    internal StoppedEpochs StoppedEpochs { get; init; } = StoppedEpochs.None;

    /// <summary>
    /// True if its last life left a cluster that went on. That cluster deletes without waiting for it, and would refuse old work that it
    /// had accepted alone, so it has to join first. An ephemeral node may have left with the last copy of its data, and does not wait.
    /// </summary>
    internal bool HasLeft => Known.Any(member => member.Id == Id && member is { State: MemberState.Left, Meta.IsEphemeral: false })
        && Known.Any(static member => member.State != MemberState.Left);

    /// <summary>Seals the packets it sends and opens those it gets; null: they go in plain, and sealed ones are dropped.</summary>
    public IPacketSeal? Seal { get; init; }

    /// <summary>
    /// For simulations: what all members hold long after they met, each Alive and this node among them. Cores of one process share it.
    /// Null: nothing, as in any real node.
    /// </summary>
    internal MembersSnapshot? Met { get; init; }
}
