using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps a second copy of the starts in a ledger. A limit's owner copies its starts to one other node, and every other node sends its
/// starts to each new owner. A count therefore survives while its owner is down, and when the nodes are replaced one at a time.
/// </summary>
internal sealed class RateStartCopier(TurnContext turn, RateStartLedger ledger)
{
    // At this pace, a new owner receives 100,000 starts in half the time for which it waits before it grants a permit.
    private const int StartsPerTickMax = 4 * PermitAsks.CountMax;

    private static readonly TimeSpan ResendPeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, Unconfirmed> _unconfirmedByNode = [];

    /// <summary>Chooses the receiver of each limit's starts again. A new or restarted receiver gets all of them.</summary>
    public void OnPlacementChanged()
    {
        foreach (var count in ledger.Counts.Where(static count => RateStartLedger.IsLong(count.Key)))
        {
            var receiver = ReceiverOf(count.Key);
            if (count.CopiedTo == receiver) continue;
            count.CopiedTo = receiver;
            foreach (var start in count.Starts.Values) Enqueue(start);
        }
    }

    /// <summary>
    /// Copies a new start if this node owns its limit. Any other node leaves it to the start's planner to tell the owner.
    /// </summary>
    public void OnAdded(RateStart start, NodeId from)
    {
        var receiver = start.Limit.CopiedTo ??= ReceiverOf(start.Limit.Key);
        if (receiver.Node != from && start.Limit.Key.OwnerIn(turn.Placement) == turn.Self) Enqueue(start);
    }

    public void OnAnswers(NodeId from, PermitAnswers answers)
    {
        if (!_unconfirmedByNode.TryGetValue(from, out var unconfirmed)) return;
        foreach (var answer in answers.Answers.Where(static answer => answer.Verdict == PermitVerdict.Granted))
            unconfirmed.Ids.Remove(answer.Id);
    }

    /// <summary>Sends the starts that haven't been confirmed.</summary>
    public void OnTick()
    {
        foreach (var (node, unconfirmed) in _unconfirmedByNode)
        {
            foreach (var part in TakeDue(node, unconfirmed).Chunk(PermitAsks.CountMax))
                turn.Send(node, new PermitAsks(turn.Now.Ticks, part));
            if (unconfirmed.Ids.Count == 0) _unconfirmedByNode.Remove(node);
        }
    }

    private List<PermitAsk> TakeDue(NodeId node, Unconfirmed unconfirmed)
    {
        var asks = new List<PermitAsk>();
        while (asks.Count < StartsPerTickMax && unconfirmed.SendTimes.TryPeek(out _, out var ticks) && ticks <= turn.Now.Ticks)
        {
            var start = unconfirmed.SendTimes.Dequeue();
            var left = -turn.Now.Since(start.UntilTicks);
            if (left <= TimeSpan.Zero || start.Limit.CopiedTo?.Node != node) unconfirmed.Ids.Remove(start.Id);
            if (!unconfirmed.Ids.Contains(start.Id)) continue;
            asks.Add(new PermitAsk(start.Id, PermitStep.Hold, start.Limit.Max, Left: left));
            unconfirmed.SendTimes.Enqueue(start, turn.Now.After(ResendPeriod));
        }

        return asks;
    }

    private void Enqueue(RateStart start)
    {
        var node = start.Limit.CopiedTo!.Value.Node;
        if (node == NodeId.None) return;
        var unconfirmed = _unconfirmedByNode.GetValueOrDefault(node) ?? (_unconfirmedByNode[node] = new Unconfirmed());
        if (unconfirmed.Ids.Add(start.Id)) unconfirmed.SendTimes.Enqueue(start, turn.Now.Ticks);
    }

    private (NodeId Node, ulong Epoch) ReceiverOf(LimitKey key)
    {
        var owner = key.OwnerIn(turn.Placement);
        var node = owner == turn.Self ? StandbyOf(key) : owner;
        return (node, turn.Placement.EpochOf(node));
    }

    // Rendezvous hashing spreads the copies, and moves few of them when the members change.
    private NodeId StandbyOf(LimitKey key) => turn.Placement.LivePeers
        .Where(peer => turn.Placement.Find(peer) is { Meta.IsLeaving: false })
        .DefaultIfEmpty(NodeId.None).MaxBy(peer => StableHash.Of(key.Name, peer.Value));

    private sealed class Unconfirmed
    {
        public HashSet<PermitId> Ids { get; } = [];

        public PriorityQueue<RateStart, long> SendTimes { get; } = new();
    }
}
