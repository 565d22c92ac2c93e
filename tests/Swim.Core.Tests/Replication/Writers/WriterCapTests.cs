using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;
using static Swim.Core.Tests.Replication.Writers.WriterStates;

namespace Swim.Core.Tests.Replication.Writers;

/// <summary>A context that is full gets no new writer with new work.</summary>
public sealed class WriterCapTests
{
    private const int Many = 48;
    private readonly WriterStates _states = new(members: 3);
    private readonly WriterCap _cap;

    public WriterCapTests()
    {
        _states.State.Store.UseWriter(IdOf(WriterId.FamilyOf(new NodeId(1)), 0));
        _cap = new WriterCap(_states.State.Call, _states.State.Store, _states.Retirement);
    }

    [Fact]
    public void An_alarm_says_once_that_there_are_many_writers()
    {
        Fill(Many - 1);
        Tend();
        Assert.Empty(Notices().OfType<ManyWriters>());
        Fill(Many);
        Tend();
        Tend();
        Assert.Equal(new ManyWriters(Number, Many), Assert.Single(Notices().OfType<ManyWriters>()));
        Assert.Equal(Many, _cap.HighestWriterCount);
    }

    [Fact]
    public void Who_does_not_write_there_is_barred_once_the_context_is_full()
    {
        Fill(WriterCap.DefaultLimit - 1);
        Assert.False(_cap.RejectsNewWork(Number));
        Fill(WriterCap.DefaultLimit);
        Assert.True(_cap.RejectsNewWork(Number));
        Assert.False(_cap.RejectsNewWork(Number + 1));
        Assert.Equal((RefusalReason.ResourceExhausted, "TOO_MANY_WRITERS"), (_cap.Rejection.Reason, _cap.Rejection.Code));
    }

    [Fact]
    public void Who_writes_there_already_is_not()
    {
        Fill(WriterCap.DefaultLimit);
        _states.Take((_states.State.Store.Writer, 1));
        Assert.False(_cap.RejectsNewWork(Number));
    }

    [Fact]
    public void With_writers_of_former_members_the_alarm_is_at_384_and_the_limit_at_512()
    {
        FillWithFormer(383);
        Tend();
        Assert.Empty(Notices().OfType<ManyWriters>());
        FillWithFormer(511);
        Tend();
        Assert.Single(Notices().OfType<ManyWriters>());
        Assert.False(_cap.RejectsNewWork(Number));
        FillWithFormer(512);
        Assert.True(_cap.RejectsNewWork(Number));
        Assert.Contains("512", _cap.Rejection.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Writers_of_former_members_leave_the_members_all_their_room()
    {
        FillWithFormer(100);
        Fill(WriterCap.DefaultLimit - 1);
        Assert.False(_cap.RejectsNewWork(Number));
        Fill(WriterCap.DefaultLimit);
        Assert.True(_cap.RejectsNewWork(Number));
    }

    private void Tend()
    {
        _states.State.Now = _states.State.Now with { Ticks = _states.State.Now.Ticks + TimeSpan.TicksPerSecond };
        _cap.OnTick();
    }

    private List<Notice> Notices() => [.. _states.State.Outbox.Items.OfType<Notice>()];

    // Each is named by a cell, or all but the newest would be dropped.
    private void Fill(int writers)
    {
        var ids = Enumerable.Range(1, writers).Select(static birth => WriterId.Of(WriterId.FamilyOf(Other), (ulong)birth)).ToList();
        _states.Take([.. ids.Select(static id => CellOf(id, 1, at: id))], [.. ids.Select(static id => (id, 1UL))]);
    }

    private void FillWithFormer(int writers) =>
        _states.Take([.. Enumerable.Range(1, writers).Select(static at => (WriterId.Of((ulong)at, 5), 1UL))]);
}
