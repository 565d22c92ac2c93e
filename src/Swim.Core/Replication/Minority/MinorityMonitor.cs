using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Decides whether this node is in a minority (<see cref="TurnContext.IsInMinority"/>), and calls <paramref name="onReleased"/> when held
/// work may continue. See docs/internals/minority.md.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>A member is reachable unless it is down or silent (<see cref="PeerSilence"/>).</item>
/// <item>Among three or more members, a node that reaches at most half is in a minority, unless all the others have shut down
/// gracefully.</item>
/// <item>The members that outlast a graceful shutdown may therefore be acting alone. So after such a shutdown, a node waits for them
/// (<see cref="SurvivorWait"/>), and is in a minority while one of them is unreachable.</item>
/// <item>When a majority returns, the node stays in the minority until it has repaired with all members that it reaches.</item>
/// <item>After <see cref="ReplicaSettings.DecideAloneAfter"/>, the node acts as if it had a majority.</item>
/// </list>
/// </remarks>
internal sealed class MinorityMonitor(
    TurnContext turn, CellStore store, Repairer repairer, RepairedPeerTracker repairedPeers, Action onReleased)
{
    private const int MembersMin = 3;

    // The members of a healed partition return one by one, and the first of them may not store the same workflows as this node.
    private static readonly TimeSpan StragglerWait = TimeSpan.FromSeconds(3);

    private readonly PeerSilence _silence = new(turn);
    private readonly SurvivorWait _survivors = new(turn, store);
    private readonly HashSet<NodeId> _repaired = [];
    private List<NodeId> _members = [];

    // When the majority was lost, and when it returned. The second is null unless this node is repairing, and both are null afterward.
    private long? _lostTicks;
    private long? _returnedTicks;

    public void OnPlacement()
    {
        var placement = turn.Placement;

        // A dead member whose address another member has taken can't be running.
        var records = placement.OtherHolders.Append(turn.Self).Select(placement.Find).OfType<MemberRecord>().ToList();
        var taken = records.Where(static member => member.IsLive).Select(AddressOf).ToHashSet();
        _members = [.. records.Where(member => member.IsOnRing && (member.IsLive || !taken.Contains(AddressOf(member))))
            .Select(static member => member.Id)];
        _survivors.OnPlacement(_members);
        _silence.OnPlacement();
        Evaluate();
    }

    /// <summary>Records a message from a peer. Returns true if it only answers a ping, and needs no further handling.</summary>
    public bool OnMessage(NodeId from, PeerMessage message)
    {
        var hasReturned = _silence.OnMessage(from) && _lostTicks is not null;

        // An exchange that began before the silence would miss what the peer has stored since.
        if (hasReturned) repairer.Reopen(from);
        var isAboutSurvivors = message is ClockTell tell && _survivors.OnReport(from, tell.AwaitedSurvivors, _members);
        if (hasReturned || isAboutSurvivors) Evaluate();
        return message is ClockTell { AskedTicks: PeerSilence.PingTicks };
    }

    /// <inheritdoc cref="PeerSilence.OnProbeAnswered"/>
    public void OnProbeAnswered(NodeId peer) => _silence.OnProbeAnswered(peer);

    public void OnRepairCompleted(NodeId peer)
    {
        if (_returnedTicks is not null) _repaired.Add(peer);
        if (_survivors.OnRepairCompleted(peer) || _returnedTicks is not null) Evaluate();
    }

    public void OnTick()
    {
        var isRound = _silence.TryRunRound();
        if (isRound) _survivors.OnRound();
        if (isRound || _returnedTicks is not null) Evaluate();
        if (_returnedTicks is null) return;
        foreach (var peer in FindUnrepaired()) repairer.Open(peer);
    }

    private static (string, int, int) AddressOf(MemberRecord member) => (member.Meta.Host, member.Meta.GrpcPort, member.Meta.UdpPort);

    private bool IsReachable(NodeId member) => !turn.Placement.IsDown(member) && !_silence.IsSilent(member);

    private bool HasStopped(NodeId member) => turn.Placement.WasStopped(member, turn.Placement.EpochOf(member));

    // No exchange can complete with a member whose disk is full or whose clock is wrong. A node that has withdrawn completes none either,
    // but it plans nothing until it has caught up.
    private List<NodeId> FindUnrepaired() => turn.Placement.Withdrawn.Contains(turn.Self)
        ? []
        : [.. turn.Placement.LivePeers.Where(peer => IsReachable(peer) && turn.Placement.CanWrite(peer) && !_repaired.Contains(peer))];

    private void Evaluate()
    {
        var missing = _members.FindAll(member => !IsReachable(member));
        var lacksMajority = 2 * missing.Count >= _members.Count && !missing.TrueForAll(HasStopped);
        if (_members.Count >= MembersMin && lacksMajority) Hold(MinorityText.LacksMajority(turn, repairedPeers, missing, _members.Count));
        else if (_members.Count >= MembersMin && missing.FindAll(turn.AwaitedSurvivors.Contains) is [_, ..] survivors)
            Hold(MinorityText.AwaitsSurvivors(turn, repairedPeers, survivors));
        else if (_lostTicks is not null) ResumeWhenRepaired(missing);
    }

    private void Hold(string description)
    {
        _lostTicks ??= turn.Now.Ticks;
        _returnedTicks = null;
        _repaired.Clear();
        if (turn.Now.Since(_lostTicks.Value) >= turn.Settings.DecideAloneAfter)
        {
            Publish(null);
            return;
        }

        var (earlier, nowMs) = (turn.Minority, turn.Now.WallMs);
        var side = turn.Placement.LivePeers.Where(IsReachable)
            .ToDictionary(static peer => peer, peer => earlier?.JoinedMsByPeer.GetValueOrDefault(peer, nowMs) ?? nowMs);
        Publish(new MinoritySide(earlier?.SinceMs ?? nowMs, side, description));
    }

    // The wait is limited, because a repair may need memory that only running work can free.
    private void ResumeWhenRepaired(List<NodeId> missing)
    {
        var waited = turn.Now.Since(_returnedTicks ??= turn.Now.Ticks);
        var expectsMore = _members.Count > turn.Placement.Map.Replicas && !missing.TrueForAll(HasStopped) && waited < StragglerWait;
        if (turn.Minority is { } side && waited < Readiness.SlowMemberTimeout && (expectsMore || FindUnrepaired().Count > 0))
        {
            turn.Minority = side with { Description = MinorityText.Repairing };
            return;
        }

        (_lostTicks, _returnedTicks) = (null, null);
        Publish(null);
    }

    private void Publish(MinoritySide? side)
    {
        var earlier = turn.Minority;
        turn.Minority = side;
        if ((earlier is null) != (side is null)) turn.Outbox.Notify(new MinorityChanged(side?.Description));

        // Work is released when the minority ends, or when a member joins this side.
        if (earlier is not null && side?.JoinedMsByPeer.Keys.All(earlier.JoinedMsByPeer.ContainsKey) != true) onReleased();
    }
}
