using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;
using static Swim.Core.Tests.Replication.Writers.WriterStates;

namespace Swim.Core.Tests.Replication.Writers;

/// <summary>Entries of writers that were given up go, once and for all, and nothing else does.</summary>
public sealed class WriterRetirementTests
{
    private static readonly ulong _old = IdOf(7, 0);
    private static readonly ulong _new = IdOf(7, 60_000);
    private static readonly ulong _last = IdOf(8, 0);

    [Fact]
    [Trait("Counter", "swim_writers_retired_total")]
    public void The_entry_of_who_was_given_up_before_all_that_was_heard_goes_and_others_stay()
    {
        var states = Filled();
        states.State.Store.Writers.Horizon = At(59_000);
        states.LookLong();
        Assert.Equal(3, states.Context.WriterCount);
        states.State.Store.Writers.Horizon = At(62_000);
        states.LookLong();
        Assert.Equal([_new, _last], states.Context.Vector.Keys);
        Assert.Equal(1, states.Retirement.RetiredCount);
    }

    [Fact]
    public void While_another_home_owner_was_not_found_to_hold_the_same_nothing_goes()
    {
        var states = new WriterStates(members: 2);
        states.Take((_old, 5), (_new, 2));
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        Assert.Equal(2, states.Context.WriterCount);
        states.Acks.OnEqual(Other, states.Held);
        states.LookLong();
        Assert.Equal([_new], states.Context.Vector.Keys);
    }

    [Fact]
    public void The_entry_of_a_writer_that_a_cell_names_stays_and_goes_with_what_overwrites_it()
    {
        var states = new WriterStates();
        states.Take([CellOf(_old, 5)], (_old, 5), (_new, 2));
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        Assert.Equal(5UL, states.Context.SeenUpTo(_old));
        states.Take([CellOf(_new, 3, stampMs: 70_000)], (_new, 3));
        states.LookLong();
        Assert.Equal(0UL, states.Context.SeenUpTo(_old));
    }

    [Fact]
    public void This_nodes_own_writer_never_goes()
    {
        var states = Filled();
        states.State.Store.UseWriter(_old);
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        states.Retirement.OnRetired(states.State.Call.Self, new WritersRetired(Number, [_old], [_new]));
        Assert.Equal(5UL, states.Context.SeenUpTo(_old));
    }

    [Fact]
    public void What_lies_beyond_a_gap_goes_too()
    {
        var states = Filled();
        states.State.Store.Merge(new DeltaFrame(Number, _old, 9, 9, [], null));
        Assert.NotEmpty(states.Context.Cloud);
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        Assert.Empty(states.Context.Cloud);
        Assert.Equal([_new, _last], states.Context.Vector.Keys);
    }

    [Fact]
    public void What_retired_is_retired_after_a_start_from_the_log()
    {
        var states = new WriterStates();
        var log = new List<ReadOnlyMemory<byte>>();
        states.Take((_old, 5), (_new, 2));
        log.AddRange(states.State.Outbox.Items.OfType<Persist>().Select(static record => record.Record));
        states.TakeSent();
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        states.State.Store.Commit(states.State.Outbox);
        log.AddRange(states.State.Outbox.Items.OfType<Persist>().Select(static record => record.Record));
        var again = new CellStore(new HybridLogicalClock());
        foreach (var record in log) again.Recover(record);
        Assert.Equal(2, log.Count);
        Assert.Equal([_new], again.Find(Number)!.Context.Vector.Keys);
    }

    [Fact]
    public void It_is_not_learned_again_and_who_still_has_it_is_told()
    {
        var states = Retired();
        states.Take((_old, 5), (_new, 2), (_last, 9));
        Assert.Equal([_new, _last], states.Context.Vector.Keys);
        Assert.Equal(9UL, states.Context.SeenUpTo(_last));
        var told = Assert.IsType<WritersRetired>(Assert.Single(states.TakeSent()));
        Assert.Equal(_old, Assert.Single(told.Writers));
        Assert.Equal(_new, Assert.Single(told.Nexts));
        Assert.Equal(5UL, states.Guard.SkippedUpTo(_old));
    }

    [Fact]
    public void What_was_seen_of_it_beyond_a_gap_is_not_learned_again_either()
    {
        var states = Retired();
        var context = ContextOf((_new, 2), (_last, 1));
        context.Add(new Dot(_old, 9));
        states.State.Store.Merge(states.Guard.Filter(Other, DeltaFrame.Repair(Number, [], context)));
        Assert.Empty(states.Context.Cloud);
        Assert.Equal(_old, Assert.Single(Assert.IsType<WritersRetired>(Assert.Single(states.TakeSent())).Writers));
    }

    [Fact]
    public void It_goes_two_looks_after_it_could_so_that_others_have_looked_meanwhile()
    {
        var states = Filled();
        states.State.Store.Writers.Horizon = At(90_000);
        states.Retirement.OnBucketVisited(states.Held);
        states.Retirement.OnBucketVisited(states.Held);
        Assert.Equal(5UL, states.Context.SeenUpTo(_old));
        states.Retirement.OnBucketVisited(states.Held);
        Assert.Equal(0UL, states.Context.SeenUpTo(_old));
    }

    [Fact]
    public void A_tombstone_that_was_dropped_and_comes_again_is_not_taken_and_counts_as_seen()
    {
        var states = new WriterStates();
        states.Take((_new, 2));
        states.State.Store.Writers.Horizon = At(90_000);
        states.State.Store.Purge(new PurgeRecord(Number, At(80_000), [], []));
        var key = new CellKey(CellOf(_old, 5).Key.Workflow, CellKind.Tombstone, default);
        var tombstone = new Cell(key, At(0), Other, new Dot(_old, 5), CellPayloads.Encode(new TombstoneValue(At(-1_000), WorkflowState.Succeeded)));
        var intake = Intakes.Of(states.State.Call, states.State.Store, new(states.State.Call));
        Assert.True(intake.TryMerge(Other, DeltaFrame.Repair(Number, [tombstone], ContextOf((_old, 5)))));
        Assert.Equal((0, 5UL), (states.Held.Tombstones.Count, states.Context.SeenUpTo(_old)));
    }

    [Fact]
    public void It_is_learned_again_where_a_cell_of_it_comes()
    {
        var states = Retired();
        states.Take([CellOf(_old, 5, at: 1)], (_old, 5), (_new, 2));
        Assert.Equal(5UL, states.Context.SeenUpTo(_old));
        Assert.Empty(states.TakeSent());
    }

    [Fact]
    public void Who_knows_no_later_id_or_has_not_heard_so_much_learns_all()
    {
        var states = new WriterStates();
        states.Take((_new, 2));
        states.State.Store.Writers.Horizon = At(50_000);
        states.Take((_old, 5), (_last, 1));
        Assert.Equal(3, states.Context.WriterCount);
    }

    [Fact]
    public void Who_is_told_lets_it_go_at_once_unless_a_cell_here_names_it()
    {
        var states = new WriterStates();
        states.Take([CellOf(_last, 1)], (_old, 5), (_last, 1));
        states.Retirement.OnRetired(states.State.Call.Self, new WritersRetired(Number, [_old, _last], [_new, IdOf(8, 60_000)]));
        Assert.Equal([_last], states.Context.Vector.Keys);
    }

    [Fact]
    public void A_stand_in_learns_an_outdated_entry_instead_of_telling_an_owner_to_retire_it()
    {
        var map = new WriterStates(members: 4).State.Call.Placement.Map;
        var standIn = Enumerable.Range(1, 4).Select(static id => (ulong)id).Single(id => !map.IsHomeOwner(Number, new NodeId(id)));
        var states = new WriterStates(standIn, members: 4, down: map.HomeOwners(Number)[..2].ToArray());
        Assert.True(states.State.Call.Placement.Acts(Number));
        states.Take((_new, 2));
        states.State.Store.Writers.Horizon = At(90_000);

        states.Take((_old, 5), (_new, 2));

        Assert.Equal(5UL, states.Context.SeenUpTo(_old));
        Assert.Empty(states.TakeSent());
    }

    [Fact]
    public void What_a_stranger_says_retires_nothing()
    {
        var states = Filled();
        states.Retirement.OnRetired(new NodeId(99), new WritersRetired(Number, [_old], [_new]));
        Assert.Equal(3, states.Context.WriterCount);
    }

    [Fact]
    public void A_context_with_more_writers_than_there_can_be_is_not_joined_and_its_cells_are()
    {
        var states = Filled();
        var entries = Enumerable.Range(1, DotContext.WritersMax + 1).Select(static at => ((ulong)at << 40, 1UL)).ToArray();
        var context = Huge(entries);
        states.State.Store.Merge(states.Guard.Filter(Other, DeltaFrame.Repair(Number, [CellOf(_last, 1)], context)));
        Assert.Equal((1L, 3, 1), (states.Guard.OversizedContextCount, states.Context.WriterCount, states.Held.CellCount));
    }

    [Fact]
    public void Bytes_with_more_writers_than_any_node_could_write_are_no_context() =>
        Assert.Throws<MessagePack.MessagePackSerializationException>(static () => Huge([.. Enumerable.Range(1, DotContext.CloudMax + 1).Select(static at => ((ulong)at << 40, 1UL))]));

    // As its bytes would give it: a context of this node does not take so many in.
    private static DotContext Huge((ulong Writer, ulong Seq)[] entries) => Swim.Core.Tests.Crdt.Encoding.Read(
        Swim.Core.Tests.Crdt.Encoding.Of((ref MessagePack.MessagePackWriter writer) =>
        {
            writer.WriteArrayHeader(2);
            writer.WriteArrayHeader(entries.Length * 2);
            foreach (var (id, seq) in entries)
            {
                writer.Write(id);
                writer.Write(seq);
            }

            writer.WriteArrayHeader(0);
        }),
        static (ref MessagePack.MessagePackReader reader) => DotContext.Read(ref reader));

    private static WriterStates Filled()
    {
        var states = new WriterStates();
        states.Take((_old, 5), (_new, 2), (_last, 1));
        states.TakeSent();
        return states;
    }

    private static WriterStates Retired()
    {
        var states = Filled();
        states.State.Store.Writers.Horizon = At(90_000);
        states.LookLong();
        states.State.Store.Commit(states.State.Outbox);
        states.TakeSent();
        return states;
    }
}
