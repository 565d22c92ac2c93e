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
/// <item>A node that starts gains its limits only when it has settled (<c>PlacementView.LimitOwnerOf</c>).</item>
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
/// <item>A reply counts only for the limits that the node has owned ever since its request. Each new view starts another round.</item>
/// <item>A member that goes down counts as crashed, whatever it has announced, unless some member has its farewell.</item>
/// <item>A report only adds to a count, and silence only leaves the wait at one lease. So any message may be lost, late or repeated.</item>
/// </list>
/// </remarks>
internal sealed class LimitHandover(TurnContext turn, CellStore store, LimitOwner owner, LimitGate gate)
{
    // Larger counts aren't handed over, because they would hold up the state loop and the other messages. This is about 40,000 permits.
    private const int ReportBytesMax = 4 << 20;
    private const int BytesPerPermitMax = 80;
    private const int ViewBits = 40;

    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMilliseconds(250);

    // The recent replies, which may be large and therefore aren't repeated for each request.
    private readonly Dictionary<(NodeId To, ulong Round), long> _recentReplies = [];
    private readonly HashSet<(NodeId Node, ulong Epoch)> _farewellAcks = [];

    // The latest of this node's views for which each member has replied.
    private readonly Dictionary<NodeId, ulong> _repliedViews = [];
    private LimitCountsAsk? _ask;
    private long _nextAskTicks;
    private bool _isStopping;
    private bool _isFarewellTooLarge;
    private long _nextFarewellTicks = long.MinValue;

    private bool IsActive => store.System.Level.IsActive(ClusterVersion.V7);

    private LimitOwnerLease Lease => owner.Lease;

    // A round is a view's number. The epoch in its upper bits tells it from the rounds of earlier processes.
    private ulong RoundBase => turn.Placement.Epoch << ViewBits;

    private IEnumerable<NodeId> AwaitingFarewell =>
        turn.Placement.LivePeers.Where(peer => !_farewellAcks.Contains((peer, turn.Placement.EpochOf(peer))));

    // A member that is starting may be slow to confirm. It owns no limit while another has settled, and can ask that one later.
    private bool IsFarewellConfirmed => turn.Placement.LivePeers.All(turn.Placement.IsStarting)
        ? !AwaitingFarewell.Any()
        : AwaitingFarewell.All(turn.Placement.IsStarting);

    /// <summary>
    /// Makes this process give up its part in limits permanently, at the end of the next turn. Returns true if there is nothing more to
    /// wait for, because the members that need its counts have them, or because they can't be sent.
    /// </summary>
    public bool Stop()
    {
        _isStopping = true;
        if (turn.Placement is null || turn.Placement.HasLeft(turn.Self)) return true;
        return turn.IsDiskFull || !IsActive || _isFarewellTooLarge || IsFarewellConfirmed;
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
        if (_ask?.Round != RoundBase + Lease.View) BeginRound();
        if (turn.Now.Ticks < _nextAskTicks) return;
        _nextAskTicks = turn.Now.After(AskPeriod);
        foreach (var peer in turn.Placement.LivePeers.Where(peer => _repliedViews.GetValueOrDefault(peer) < Lease.View))
            turn.Send(peer, _ask!);
    }

    private void BeginRound()
    {
        var owned = new BucketSet();
        foreach (var bucket in Enumerable.Range(0, Buckets.Count).Where(OwnsLimitsOf)) owned.Add(bucket);
        (_ask, _nextAskTicks) = (new LimitCountsAsk(RoundBase + Lease.View, HashLiveMembers(), owned), turn.Now.Ticks);
        foreach (var peer in _repliedViews.Keys.Where(turn.Placement.IsDown)) _repliedViews.Remove(peer);
        if (!turn.Placement.LivePeers.Any()) owner.OnCountsComplete(Lease.View);
    }

    private void OnAsk(NodeId from, LimitCountsAsk ask)
    {
        if (ask.Members != HashLiveMembers() || ask.Buckets.Members.Any(OwnsLimitsOf)) return;
        if (_recentReplies.TryAdd((from, ask.Round), turn.Now.Ticks) && Report(ask.Buckets, owner.Counted) is { } counts)
            turn.Send(from, new LimitCountsTell(ask.Round, counts));
    }

    // A reply to an earlier round is still useful. While a new member copies its buckets, the view may change faster than it replies.
    private void OnTell(NodeId from, LimitCountsTell tell)
    {
        var view = tell.Round - RoundBase;
        if (view > Lease.View || view <= _repliedViews.GetValueOrDefault(from) || turn.Placement.IsDown(from)) return;
        _repliedViews[from] = view;
        owner.Inherit(from, tell.Counts);
        owner.OnCountsComplete(turn.Placement.LivePeers.Select(peer => _repliedViews.GetValueOrDefault(peer)).Append(view).Min());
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

        return new LimitCounts(permits, Lease.CrashTracker.Crashes, Lease.CrashTracker.Farewells, Lease.StartupWait);
    }

    private bool OwnsLimitsOf(int bucket) => turn.Placement.LimitOwnerOf(bucket) == turn.Self;

    private ulong HashLiveMembers() => turn.Placement.LivePeers.Append(turn.Self)
        .Aggregate(0UL, (hash, member) => hash ^ StableHash.Of(member.Value, turn.Placement.EpochOf(member)));
}
