using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>What excuses cells that are sent twice excuses those it is about, and none after them.</summary>
public sealed class NoFullStateForSmallDiffTests
{
    private const int Bucket = 3;
    private static readonly Cell _cell = new(
        new CellKey(new WorkflowId((ulong)Bucket << 52, 1), (CellKind)0x9E, new Subkey(1)), HlcTimestamp.From(1, 0), new NodeId(9), new Dot(7, 1), new byte[] { 1 });

    private readonly NoFullStateForSmallDiffChecker _checker = new();

    private bool IsBroken => _checker.FindViolation(null!) is not null;

    [Theory, InlineData(true), InlineData(false)]
    public void Cells_are_sent_twice_only_to_who_was_asked_in_between_and_lacks_them(bool isAnswerFirst)
    {
        if (isAnswerFirst) Answer();
        else _checker.OnSent(0, 1, Back());
        _checker.OnSent(0, 1, new HandoffOffer(1, Bucket));
        _checker.OnSent(1, 0, new HandoffAnswer(1, Bucket, true, 0, new DotContext()));
        _checker.OnSent(0, 1, Back());
        Assert.False(IsBroken);
        _checker.OnSent(0, 1, Back());
        Assert.True(IsBroken);
    }

    [Fact]
    public void An_offer_that_was_made_before_the_cells_were_sent_excuses_nothing()
    {
        _checker.OnSent(0, 1, new HandoffOffer(1, Bucket));
        Answer();
        _checker.OnSent(1, 0, new HandoffAnswer(1, Bucket, true, 0, new DotContext()));
        _checker.OnSent(0, 1, Back());
        Assert.True(IsBroken);
    }

    [Fact]
    public void Symbols_excuse_what_their_own_exchange_sends()
    {
        _checker.OnSent(0, 1, new RepairSymbols(1, Bucket, 1, 0, []));
        _checker.OnSent(1, 0, Back(_cell.Dot));
        Assert.False(IsBroken);
        _checker.OnSent(0, 1, new RepairSymbols(2, Bucket, 1, 0, []));
        _checker.OnSent(1, 0, new RepairOpen(3, 0));
        _checker.OnSent(1, 0, Back(_cell.Dot));
        Assert.True(IsBroken);
    }

    private void Answer()
    {
        _checker.OnSent(1, 0, new RepairAsk(7, Bucket, new DotContext(), null, []));
        _checker.OnSent(0, 1, new RepairCells(7, DeltaFrame.Repair(Bucket, [_cell], new DotContext()), 0, true));
    }

    private static RepairCells Back(params Dot[] seen)
    {
        var since = new DotContext();
        foreach (var dot in seen) since.Add(dot);
        return new RepairCells(0, DeltaFrame.Repair(Bucket, [_cell], new DotContext()), 0, true) { Since = since };
    }
}
