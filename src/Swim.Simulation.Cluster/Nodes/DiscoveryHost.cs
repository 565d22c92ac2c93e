using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Simulates database discovery for an ephemeral node, which has no persistent disk. It renews the node's registration in the
/// <see cref="DiscoveryTable"/>. A node that may have the only copy of a job must first flag its registration, which prevents its removal,
/// so this class also delays acknowledgments as <see cref="AcknowledgmentVeto"/> requires. Nodes still find their cluster through the seed
/// name.
/// </summary>
internal sealed class DiscoveryHost(NodeSetup setup, SimWorld world, SimProcess process)
{
    private static readonly TimeSpan ExpiryTime = 3 * DiscoveryTable.Period;
    private static readonly TimeSpan Timeout = DiscoveryTable.Period / 3;
    private static readonly Refused Vetoed =
        new(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE", "This node may be removed with the only copy of the job.");

    private readonly DiscoveryTable _table = world.Discovery!;
    private readonly AcknowledgmentVeto _veto = new(ExpiryTime) { HoldTime = TimeSpan.FromSeconds(40) };

    // For each node, the renewal time in its row, and the time at which this node first saw that value.
    private readonly SortedDictionary<int, (TimeSpan RenewedAt, TimeSpan SeenAt)> _observedRows = [];
    private readonly List<Action> _pendingAcknowledgments = [];

    // True if the next renewal must write the flag, or the last renewal did.
    private bool _wantsFlag;

    // True if the table has this node's flag, and the flag permits acknowledgments.
    private bool _isProtected;

    // Identifies the latest scheduled renewal, so that earlier timers are ignored.
    private long _round;

    /// <summary>The addresses of the members that must not be removed, or null while this node can't determine them.</summary>
    public SeedList? Running { get; private set; }

    private TimeSpan Elapsed => new(world.Timeline.Ticks);

    private MembersSnapshot Members => process.Membership.Members;

    /// <summary>
    /// Starts renewing the registration. Call it once the node has joined. A node that restarts with data may have the only copy of a job,
    /// and may already have been removed.
    /// </summary>
    public void Start(bool hasData)
    {
        _veto.MayBeRemoved = hasData;
        if (hasData) RequestFlag();
        else RenewAfter(world.Network.Delay());
    }

    /// <summary>
    /// Passes a reply to the client. An acknowledgment may have to wait for the flag, and becomes an error after a timeout.
    /// </summary>
    public void Guard(Command command, Reply reply, Action<Reply> onReply)
    {
        if (reply is not Submitted submitted)
        {
            onReply(reply);
            return;
        }

        Action acknowledge = () =>
        {
            if (command is SubmitCommand { Ack: >= AckLevel.K } && submitted.Acked < AckLevel.K)
                world.Notices.Count(setup.Index, new AcknowledgedWithoutCopies(submitted.Id));
            onReply(reply);
        };
        if (!AcknowledgmentVeto.NeedsFlag(command, submitted, Members, setup.Id))
        {
            acknowledge();
            return;
        }

        WhenFlagged(acknowledge, onTimeout: () =>
        {
            world.Notices.Count(setup.Index, new AcknowledgmentVetoed(submitted.Id));
            onReply(Vetoed);
        });
    }

    /// <summary>Calls <c>acknowledge</c> as soon as the table has this node's flag, or <c>onTimeout</c> if that takes too long.</summary>
    public void WhenFlagged(Action acknowledge, Action? onTimeout = null)
    {
        RequestFlag();
        if (_isProtected)
        {
            acknowledge();
            return;
        }

        _pendingAcknowledgments.Add(acknowledge);
        After(Timeout, () =>
        {
            if (_pendingAcknowledgments.Remove(acknowledge)) onTimeout?.Invoke();
        });
    }

    private void RequestFlag()
    {
        _veto.RequestFlag(Elapsed);
        if (!_wantsFlag) RenewAfter(world.Network.Delay());
        _wantsFlag = true;
    }

    private void RenewAfter(TimeSpan delay)
    {
        var round = ++_round;
        After(delay, () =>
        {
            if (round == _round) Renew();
        });
    }

    private void Renew()
    {
        var reachesMajority = AcknowledgmentVeto.ReachesMajority(Members, setup.Id);
        _wantsFlag = _veto.BeginRenewal(Elapsed, isFullyReplicated: reachesMajority && process.State.Replica.DegradedReason is null);
        _isProtected &= _wantsFlag;
        if (_table.CutOff.Contains(setup.Index))
        {
            _observedRows.Clear();
            Running = null;
            RenewAfter(Timeout);
            return;
        }

        _table.Rows[setup.Index] = (Elapsed, _wantsFlag);
        var addresses = ReadAddresses();
        Running = reachesMajority ? new SeedList(addresses, IsOnlySelf: false) : null;
        RenewAfter(DiscoveryTable.Period);

        // Record the renewal. The waiting acknowledgments are released only if it wrote the flag, and the node can't have been removed
        // already.
        if (!_veto.OnRenewed(Elapsed, reachesMajority) || !_wantsFlag) return;
        _isProtected = true;
        foreach (var acknowledge in _pendingAcknowledgments) acknowledge();
        _pendingAcknowledgments.Clear();
    }

    // A registration expires only when this node has itself seen it unchanged for long enough.
    private HashSet<string> ReadAddresses()
    {
        var addresses = new HashSet<string>();
        foreach (var (node, row) in _table.Rows)
        {
            if (!_observedRows.TryGetValue(node, out var seen) || seen.RenewedAt != row.RenewedAt)
                _observedRows[node] = seen = (row.RenewedAt, Elapsed);
            var isMember = Members.StateOf(world.IdOf(node)) is not (null or MemberState.Left);
            if ((row.IsFlagged && isMember) || Elapsed - seen.SeenAt < ExpiryTime) addresses.Add(world.AddressOf(node));
        }

        return addresses;
    }

    private void After(TimeSpan delay, Action action) =>
        world.Timeline.After(delay, new SimEvent(EventKind.MembershipTimer, setup.Index, process.Life, default, action));
}
