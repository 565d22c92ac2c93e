using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>Whom an executor promises its slots, and whom it asks to give them back.</summary>
public sealed class SlotLedgerTests
{
    private static readonly NodeId A = new(1);
    private static readonly NodeId B = new(2);
    private readonly SlotLedger _ledger = new(4);

    [Fact]
    public void Free_slots_go_in_turn_to_those_in_need_and_only_then_into_reserves()
    {
        Say(A, demand: 1, reserve: 3);
        Say(B, demand: 2, reserve: 0);
        Assert.Equal([(A, 2L, false), (B, 2L, false)], Grant());
    }

    [Fact]
    public void A_reserve_that_was_given_back_and_granted_anew_is_asked_for_again_at_once()
    {
        Say(A, demand: 0, reserve: 4);
        Assert.Equal([(A, 4L, false)], Grant());
        Say(B, demand: 1, reserve: 0);
        Assert.Equal([(A, 4L, true), (B, 0L, false)], Grant());
        Say(A, demand: 0, reserve: 4, returned: 4);
        Assert.Equal([(A, 7L, false), (B, 1L, false)], Grant());
        Say(B, demand: 1, reserve: 0, used: 1);
        Assert.Equal([(A, 7L, true), (B, 1L, false)], Grant(running: 1));
    }

    [Fact]
    public void A_promise_is_withdrawn_when_a_task_with_a_lost_credit_takes_its_slot()
    {
        Say(A, demand: 0, reserve: 4);
        Grant();
        Say(A, demand: 0, reserve: 0);
        Say(B, demand: 1, reserve: 3);
        Grant();
        for (var tick = 0; tick < SlotLedger.SilentMax; tick++) _ledger.RecallAgain();
        Assert.Equal([(B, 4L, false)], Grant());

        _ledger.OnDispatch(A, plannerEpoch: 1, used: 1);

        Assert.Equal([(B, 3L, true)], Grant(running: 1));
        Assert.Equal(3, _ledger.Outstanding);
    }

    [Fact]
    public void Who_keeps_what_it_was_asked_for_is_asked_again_by_the_timer_only()
    {
        Say(A, demand: 0, reserve: 4);
        Grant();
        Say(B, demand: 1, reserve: 0);
        Assert.Contains((A, 4L, true), Grant());
        Say(A, demand: 0, reserve: 4);
        Assert.Equal([(A, 4L, false)], Grant());
        Assert.Empty(Grant());
        _ledger.RecallAgain();
        Assert.Equal([(A, 4L, true)], Grant());
    }

    [Fact]
    public void Who_does_not_answer_for_two_seconds_loses_what_it_holds_to_those_in_need()
    {
        Say(A, demand: 0, reserve: 4);
        Grant();
        Say(B, demand: 2, reserve: 0);
        Assert.Contains((A, 4L, true), Grant());
        for (var tick = 0; tick < SlotLedger.SilentMax; tick++)
        {
            Assert.DoesNotContain(Grant(), static told => told.Planner == B && told.Granted > 0);
            _ledger.RecallAgain();
        }

        Assert.Contains((B, 2L, false), Grant());
        Say(A, demand: 0, reserve: 4);
        Assert.Equal(4, _ledger.Outstanding);
    }

    [Fact]
    public void A_credit_that_was_written_off_and_used_all_the_same_brings_no_other()
    {
        Say(A, demand: 0, reserve: 4);
        Grant();
        Say(B, demand: 4, reserve: 0);
        for (var tick = 0; tick <= SlotLedger.SilentMax; tick++)
        {
            Grant();
            _ledger.RecallAgain();
        }

        for (var used = 1; used <= 4; used++)
        {
            _ledger.OnDispatch(A, 1, used);
            Say(A, demand: 1, reserve: 0, used: used);
            Assert.DoesNotContain(Grant(running: 4), static told => told.Planner == A && told.Granted > 4);
        }
    }

    [Theory]
    [InlineData(4, 2, 2)]
    [InlineData(1, 0, 1)]
    public void Planners_with_equal_tasks_share_the_free_slots_and_the_oldest_task_gets_the_first(int free, long ofYounger, long ofOlder)
    {
        _ledger.OnDemand(A, new CreditDemand(1, 1, 4, 0, 0, 0) { Bids = [new Bid(new Precedence(Priority.Normal, SinceMs: 20), 4)] });
        _ledger.OnDemand(B, new CreditDemand(1, 1, 4, 0, 0, 0) { Bids = [new Bid(new Precedence(Priority.Normal, SinceMs: 10), 4)] });
        Assert.Equal([ofYounger, ofOlder], Grant(running: 4 - free).Select(static told => told.Granted));
    }

    private void Say(NodeId planner, int demand, int reserve, long used = 0, long returned = 0) =>
        _ledger.OnDemand(planner, new CreditDemand(1, 1, demand, reserve, used, returned));

    private List<(NodeId Planner, long Granted, bool Recall)> Grant(int running = 0) =>
        [.. _ledger.Grant(running).Select(static told => (told.Planner, told.Grant.Granted, told.Grant.Recall))];
}
