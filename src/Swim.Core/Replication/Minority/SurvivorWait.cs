using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Maintains <see cref="TurnContext.AwaitedSurvivors"/>. After a graceful shutdown, a node waits for the members that were up then, and for
/// those that they in turn wait for, because any of them may have acted alone. See docs/internals/minority.md.
/// </summary>
internal sealed class SurvivorWait(TurnContext turn, CellStore store)
{
    // A survivor is no longer awaited once it is in both sets. They are emptied when the wait ends.
    private readonly HashSet<NodeId> _repaired = [];
    private readonly HashSet<NodeId> _reported = [];
    private bool _hasStarted;

    private bool IsWaiting => turn.AwaitedSurvivors.Count > 0;

    public void OnPlacement(List<NodeId> members)
    {
        var placement = turn.Placement;
        if (!_hasStarted)
        {
            _hasStarted = true;
            var outlasting = placement.WasStopped(turn.Self, placement.Epoch - 1) ? placement.LivePeers : [];
            turn.AwaitedSurvivors = [.. store.VoterRoll.Survivors.Union(outlasting)];
        }

        if (IsWaiting) Await(turn.AwaitedSurvivors.Intersect(members));
    }

    /// <summary>Records whom a peer waits for. A peer that waits for nobody ends the wait. Returns true if this node was waiting.</summary>
    public bool OnReport(NodeId peer, IReadOnlyList<NodeId> awaited, List<NodeId> members)
    {
        if (!IsWaiting) return false;
        _reported.Add(peer);
        Await(awaited.Count == 0 ? [] : turn.AwaitedSurvivors.Union(awaited.Intersect(members)));
        return true;
    }

    /// <summary>Returns true if this node was waiting.</summary>
    public bool OnRepairCompleted(NodeId peer)
    {
        if (!IsWaiting) return false;
        _repaired.Add(peer);
        Await(turn.AwaitedSurvivors);
        return true;
    }

    /// <summary>
    /// Asks the survivors for their reports, and stores the wait so that it outlasts a restart. It is called once a second, so the short
    /// wait of a rolling restart isn't stored.
    /// </summary>
    public void OnRound()
    {
        if (!IsWaiting && store.VoterRoll.Survivors.Count == 0) return;
        if (store.System.Level.IsActive(ClusterVersion.V7) && !turn.IsDiskFull)
            store.SetVoterRoll(store.VoterRoll with { Survivors = turn.AwaitedSurvivors });
        foreach (var peer in turn.AwaitedSurvivors.Where(peer => !_reported.Contains(peer) && !turn.Placement.IsDown(peer)))
            turn.Send(peer, new ClockAsk(PeerSilence.PingTicks));
    }

    private void Await(IEnumerable<NodeId> members)
    {
        turn.AwaitedSurvivors = [.. members.Where(id => id != turn.Self && !(_repaired.Contains(id) && _reported.Contains(id)))];
        if (IsWaiting) return;
        _repaired.Clear();
        _reported.Clear();
    }
}
