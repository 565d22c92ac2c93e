using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Api;

/// <summary>
/// Sends the command that resumes a restored cluster to all other live members, after an owner of the system bucket has replied "not
/// paused". That owner may still be joining. In that case only the restored node, which isn't necessarily an owner, knows about the pause.
/// <c>CommandRelay</c> drives the search.
/// </summary>
internal sealed class PauseSearch
{
    private readonly TurnContext _turn;
    private readonly RelayedCommand _relay;
    private readonly SortedSet<NodeId> _awaited;
    private readonly long _deadlineTicks;
    private long _nextSendTicks;

    public PauseSearch(TurnContext turn, RelayedCommand relay, NodeId answeredBy, ClusterResumed notPaused)
    {
        _turn = turn;
        _relay = relay;
        _nextSendTicks = turn.Now.Ticks;
        Reply = notPaused;
        var (placement, settings) = (turn.Placement, turn.Settings);
        var members = placement.LivePeers.Append(turn.Self);
        _awaited = [.. members.Where(member => member != answeredBy)];

        // A paused member may wait for acknowledgments before it replies. A silent member must not make the client time out.
        var latestTicks = relay.StartTicks + (settings.CommandTimeout - settings.AckTimeout).Ticks;
        _deadlineTicks = Math.Min(turn.Now.After(2 * settings.AckTimeout), latestTicks);
    }

    /// <summary>The reply for the client. It is provisional until <see cref="IsFinished"/> is true.</summary>
    public ClusterResumed Reply { get; private set; }

    public bool IsFinished => Reply.WasPaused || _awaited.All(_turn.Placement.IsDown) || _turn.Now.Ticks >= _deadlineTicks;

    /// <summary>Sends the command to the members that haven't replied, and repeats it in case a message is lost.</summary>
    public void SendIfDue()
    {
        if (_turn.Now.Ticks < _nextSendTicks) return;
        _nextSendTicks = _turn.Now.After(2 * _turn.Settings.ForwardTimeout);
        foreach (var member in _awaited) _turn.Send(member, new Forward(_relay.Request, _relay.Command), _relay.MayServeInTurn);
    }

    /// <summary>
    /// Records a member's reply. A rejection never becomes the client's reply, so an unhealthy member can't cause an error.
    /// </summary>
    public void OnAnswer(NodeId member, Reply reply)
    {
        if ((reply as Refused)?.Code != OwnerRejections.NotYet.Code) _awaited.Remove(member);
        if (reply is ClusterResumed { WasPaused: true } resumed) Reply = resumed;
    }
}
