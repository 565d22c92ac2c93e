using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Sends the command that resumes a restored cluster to all other live members, after an owner of the system bucket has replied "not
/// paused". That owner may still be joining. In that case only the restored node, which isn't necessarily an owner, knows about the pause.
/// <c>CommandRelay</c> drives the search.
/// </summary>
internal sealed class PauseSearch
{
    private readonly ReplicaCall _call;
    private readonly Relay _relay;
    private readonly SortedSet<NodeId> _awaited;
    private readonly long _deadlineTicks;
    private long _nextSendTicks;

    public PauseSearch(ReplicaCall call, Relay relay, NodeId answeredBy, ClusterResumed notPaused)
    {
        _call = call;
        _relay = relay;
        _nextSendTicks = call.Now.Ticks;
        Reply = notPaused;
        var (placement, settings) = (call.Placement, call.Settings);
        var members = placement.LivePeers.Append(call.Self);
        _awaited = [.. members.Where(member => member != answeredBy && placement.LevelOf(member) >= LanguageLevel.OfBackups)];

        // A paused member may wait for acknowledgments before it replies. A silent member must not make the client time out.
        var latestTicks = relay.BegunTicks + (settings.CommandTimeout - settings.AckTimeout).Ticks;
        _deadlineTicks = Math.Min(call.Now.After(2 * settings.AckTimeout), latestTicks);
    }

    /// <summary>The reply for the client. It is provisional until <see cref="IsFinished"/> is true.</summary>
    public ClusterResumed Reply { get; private set; }

    public bool IsFinished => Reply.WasPaused || _awaited.All(_call.Placement.IsDown) || _call.Now.Ticks >= _deadlineTicks;

    /// <summary>Sends the command to the members that haven't replied, and repeats it in case a message is lost.</summary>
    public void SendIfDue()
    {
        if (_call.Now.Ticks < _nextSendTicks) return;
        _nextSendTicks = _call.Now.After(2 * _call.Settings.ForwardTimeout);
        foreach (var member in _awaited) _call.Send(member, new Forward(_relay.Request, _relay.Command), _relay.MayServeInTurn);
    }

    /// <summary>
    /// Records a member's reply. A rejection never becomes the client's reply, so an unhealthy member can't cause an error.
    /// </summary>
    public void OnAnswer(NodeId member, Reply answer)
    {
        if ((answer as Refused)?.Code != OwnerRefusals.NotYet.Code) _awaited.Remove(member);
        if (answer is ClusterResumed { WasPaused: true } resumed) Reply = resumed;
    }
}
