using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Passes the counts of limits on when their owner changes without a crash, so that the new owner needn't wait for a lease to expire.
/// Design: docs/internals/execution.md.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>A node that has a request for a limit that it has recently gained sends <c>LimitCountsAsk</c> to every member that is up.</item>
/// <item>A member replies with <c>LimitCountsTell</c> once it sees the same members as up, and owns none of that node's limits.</item>
/// <item>The new owner counts all reported permits. When every member has replied, its wait ends (<c>LimitOwnerLease.OnCountsComplete</c>),
/// unless one of them knows of a recent crash. <c>StalePermitFinder</c> removes the reported permits that are no longer in use.</item>
/// <item>A node that shuts down can't be asked later. So it stops granting and using permits, and sends all its counts to every member in
/// a <c>LimitFarewell</c>. The members keep them until they expire, and include them in their own reports.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>Two nodes that both believe that they own a limit don't reply to each other, so neither shortens its wait.</item>
/// <item>A reply counts only for the view in which it was requested. Any change of the view starts a new round.</item>
/// <item>A member that goes down before its farewell has arrived counts as crashed, whatever it has announced.</item>
/// <item>A report only adds to a count, and silence only leaves the wait at one lease. So any message may be lost, late or repeated.</item>
/// </list>
/// </remarks>
internal sealed class LimitHandover(TurnContext turn, CellStore store, LimitOwner owner, LimitGate gate)
{
    // Larger counts aren't handed over, because they would hold up the state loop and the other messages. This is about 40,000 permits.
    private const int ReportBytesMax = 4 << 20;
    private const int BytesPerPermitMax = 80;

    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMilliseconds(250);

    // The recent replies, which may be large and therefore aren't repeated for each request.
    private readonly Dictionary<(NodeId To, ulong Round), long> _recentReplies = [];
    private readonly HashSet<(NodeId Node, ulong Epoch)> _farewellAcks = [];
    private Round? _round;
    private bool _isStopping;
    private bool _isFarewellTooLarge;
    private long _nextFarewellTicks = long.MinValue;

    private bool IsActive => store.System.Level.IsActive(ClusterVersion.V7);

    private LimitOwnerLease Lease => owner.Lease;

    private IEnumerable<NodeId> AwaitingFarewell =>
        turn.Placement.LivePeers.Where(peer => !_farewellAcks.Contains((peer, turn.Placement.EpochOf(peer))));

    /// <summary>
    /// Makes this process give up its part in limits permanently, at the end of the next turn. Returns true if there is nothing more to
    /// wait for, because all members that are up have its counts, or because they can't be sent.
    /// </summary>
    public bool Stop()
    {
        _isStopping = true;
        if (turn.Placement is null || turn.Placement.HasLeft(turn.Self)) return true;
        return turn.IsDiskFull || !IsActive || _isFarewellTooLarge || !AwaitingFarewell.Any();
    }

    public void OnMessage(NodeId from, PeerMessage message)
    {
        owner.UpdateOwnership();
        switch (message)
        {
            case LimitCountsAsk ask: OnAsk(from, ask); break;
            case LimitCountsTell tell: OnTell(from, tell); break;
            case LimitFarewell farewell: OnFarewell(from, farewell); break;
            case LimitFarewellAck ack when ack.Epoch == turn.Placement.Epoch:
                _farewellAcks.Add((from, turn.Placement.EpochOf(from)));
                break;
        }
    }

    public void OnTick()
    {
        foreach (var (reply, ticks) in _recentReplies)
        {
            if (turn.Now.Since(ticks) >= ReportPeriod) _recentReplies.Remove(reply);
        }
    }

    /// <summary>Sends the requests and the farewell that are due. Call it after <see cref="LimitOwner.Flush"/>.</summary>
    public void Flush()
    {
        if (_isStopping && IsActive) SayFarewell();
        else if (owner.AwaitsOwnership && IsActive) Ask();
    }

    private void Ask()
    {
        if (_round?.View != Lease.View) BeginRound();
        if (turn.Now.Ticks < _round!.NextAskTicks) return;
        _round.NextAskTicks = turn.Now.After(AskPeriod);
        foreach (var peer in _round.Awaited) turn.Send(peer, _round.Ask);
    }

    private void BeginRound()
    {
        var owned = new BucketSet();
        foreach (var bucket in Enumerable.Range(0, Buckets.Count).Where(turn.Placement.Plans)) owned.Add(bucket);
        var ask = new LimitCountsAsk(StableHash.Of(turn.Placement.Epoch, Lease.View), HashLiveMembers(), owned);
        _round = new Round(Lease.View, ask, [.. turn.Placement.LivePeers]);
        if (_round.Awaited.Count == 0) owner.OnCountsComplete();
    }

    private void OnAsk(NodeId from, LimitCountsAsk ask)
    {
        if (ask.Members != HashLiveMembers() || ask.Buckets.Members.Any(turn.Placement.Plans)) return;
        if (_recentReplies.TryAdd((from, ask.Round), turn.Now.Ticks) && Report(ask.Buckets, owner.Counted) is { } counts)
            turn.Send(from, new LimitCountsTell(ask.Round, counts));
    }

    private void OnTell(NodeId from, LimitCountsTell tell)
    {
        if (_round is not { } round || round.View != Lease.View || round.Ask.Round != tell.Round || !round.Awaited.Remove(from)) return;
        owner.Inherit(from, tell.Counts);
        if (round.Awaited.Count == 0) owner.OnCountsComplete();
    }

    private void SayFarewell()
    {
        if (turn.Now.Ticks < _nextFarewellTicks || !AwaitingFarewell.Any()) return;
        _nextFarewellTicks = turn.Now.After(ReportPeriod);

        // The permits that this process has granted to itself are void unless their attempts have started, which its planner knows.
        var counts = Report(BucketSet.All(), owner.Counted.Where(counted => counted.Permit.Planner != turn.Self
            || !PermitTable.IsOfEpoch(counted.Permit.Id, turn.Placement.Epoch)));
        _isFarewellTooLarge = counts is null;
        if (counts is null) return;
        owner.Retire();
        foreach (var permits in gate.PermitTables) permits.Retire();
        foreach (var peer in AwaitingFarewell) turn.Send(peer, new LimitFarewell(turn.Placement.Epoch, counts));
    }

    private void OnFarewell(NodeId from, LimitFarewell farewell)
    {
        if (turn.Placement.IsDown(from) || turn.Placement.EpochOf(from) != farewell.Epoch) return;
        if (Lease.FarewellEpochOf(from) != farewell.Epoch) owner.OnFarewell(from, farewell);
        turn.Send(from, new LimitFarewellAck(farewell.Epoch));
    }

    // Adds the started attempts of this node's planner to those that it counts as an owner. Returns null if the report would be too large.
    private LimitCounts? Report(BucketSet buckets, IEnumerable<CountedPermit> asOwner)
    {
        var (permits, bytes) = (new List<CountedPermit>(), 0);
        foreach (var counted in asOwner.Concat(gate.PermitTables.SelectMany(static table => table.Started)))
        {
            var key = counted.Permit.Id.Key;
            if (!buckets.Contains(key.Bucket)) continue;
            bytes += BytesPerPermitMax + Encoding.UTF8.GetByteCount(key.Namespace) + Encoding.UTF8.GetByteCount(key.Name);
            if (bytes > ReportBytesMax) return null;
            permits.Add(counted);
        }

        return new LimitCounts(permits, Lease.CrashWait, Lease.StartupWait);
    }

    private ulong HashLiveMembers() => turn.Placement.LivePeers.Append(turn.Self)
        .Aggregate(0UL, (hash, member) => hash ^ StableHash.Of(member.Value, turn.Placement.EpochOf(member)));

    private sealed record Round(ulong View, LimitCountsAsk Ask, SortedSet<NodeId> Awaited)
    {
        public long NextAskTicks { get; set; } = long.MinValue;
    }
}
