using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Tests.Replication.Repair;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>
/// A node holds a cell of a bucket that it does not own. What it says to one of the home owners is lost, and the test answers for that one: repair and hand-off
/// both find that it lacks the cell, and one of them sends it.
/// </summary>
public sealed class ToldOnceTests
{
    private const int Holder = 1;
    private readonly KernelCluster _cluster = new(6);
    private readonly List<PeerMessage> _heard = [];
    private readonly int _bucket;
    private readonly NodeId _home;
    private int _cellsHeard;

    public ToldOnceTests()
    {
        _cluster.RunFor(2_000);
        var map = _cluster.Replicas[new NodeId(Holder)].Placement!.Map;
        _bucket = Enumerable.Range(0, Buckets.Count).First(bucket => !map.IsHomeOwner(bucket, new NodeId(Holder)));
        _home = map.HomeOwners(_bucket)[0];
        _cluster.IsLost = Hear;
        _cluster.Give(9, Holder, new PushCells([new DeltaFrame(_bucket, 77, 1, 1, [RepairPair.CellOf(1, _bucket)], null)]));
    }

    [Fact]
    public void Who_asked_for_the_bucket_is_given_it_only_if_it_lacks_it_when_it_is_asked_again()
    {
        var offer = Await<HandoffOffer>();
        Say(new RepairAsk(7, _bucket, new DotContext(), null, []));
        Say(HasNothing(offer));
        offer = Await<HandoffOffer>();
        Assert.Equal(1, _cellsHeard);
        Say(HasNothing(offer));
        Await<HandoffOffer>();
        Assert.Equal(2, _cellsHeard);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void What_is_handed_over_is_not_sent_back_as_well(bool isHandedOverFirst)
    {
        var offer = Await<HandoffOffer>();
        Say(new RepairNudge(_bucket, false));
        var answer = new RepairCells(Await<RepairAsk>().Request, DeltaFrame.Repair(_bucket, [], new DotContext()), 0, true);
        Say(isHandedOverFirst ? HasNothing(offer) : answer);
        Say(isHandedOverFirst ? answer : HasNothing(offer));
        Await<HandoffOffer>();
        _cluster.RunFor(50);
        Assert.Equal(1, _cellsHeard);
    }

    private HandoffAnswer HasNothing(HandoffOffer offer) => new(offer.Request, _bucket, true, 0, new DotContext());

    private void Say(PeerMessage message) => _cluster.Give((int)_home.Value, Holder, message);

    private bool Hear(NodeId from, NodeId to, PeerMessage message)
    {
        if (from == new NodeId(Holder) && to == _home)
        {
            _heard.AddRange(PeerBatch.PartsOf(message));
            _cellsHeard += PeerBatch.PartsOf(message).OfType<RepairCells>().Sum(static cells => cells.Frame.Cells.Count);
        }

        return from == _home || to == _home;
    }

    // What came before it is forgotten.
    private T Await<T>()
        where T : PeerMessage
    {
        _cluster.RunUntil(() => _heard.OfType<T>().Any(), 300);
        var message = _heard.OfType<T>().First();
        _heard.Clear();
        return message;
    }
}
