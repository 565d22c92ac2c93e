using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Methods;

/// <summary>The order of signals when the clock was set back between them, so that the newer signal has the earlier time.</summary>
public sealed class EventInboxTests
{
    private const long OlderSignalMs = 50_000;
    private const long NewerSignalMs = 20_000;
    private const long BetweenMs = 30_000;

    private static readonly WorkflowId Run = new(1, 1);

    private readonly Bucket _bucket = new(Buckets.BucketOf(Run.Place));
    private readonly EventInbox _inbox;

    public EventInboxTests()
    {
        Store("older", sequence: 1, OlderSignalMs);
        Store("newer", sequence: 2, NewerSignalMs);
        var cells = _bucket.Find(Run)!;
        _inbox = new EventInbox(cells);
        foreach (var cell in cells.OfKind(CellKind.Event)) _inbox.Add(cell.Key.Subkey);
    }

    private IEnumerable<string> DeliverableNames => _inbox.Deliverable.Select(static next => next.Wait.Name);

    [Fact]
    public void A_signal_does_not_overtake_an_older_one_that_has_missed_the_same_deadline()
    {
        Step[] waits = [OpenWait("older", BetweenMs), OpenWait("newer", BetweenMs)];

        Assert.Empty(DeliverableNames);
        Assert.False(_inbox.HasDeliverable);
        Assert.DoesNotContain(waits, _inbox.HasEventFor);

        foreach (var wait in waits) _inbox.RemoveWait(wait);
        OpenWait("newer", OlderSignalMs + 1);
        OpenWait("older", OlderSignalMs + 1);

        Assert.Equal(["older", "newer"], DeliverableNames);
    }

    [Fact]
    public void A_late_signal_does_not_hold_up_a_wait_with_another_deadline()
    {
        OpenWait("older", BetweenMs);
        var wait = OpenWait("newer", BetweenMs + 1);

        Assert.Equal(["newer"], DeliverableNames);
        Assert.True(_inbox.HasDeliverable && _inbox.HasEventFor(wait));
    }

    private void Store(string name, ulong sequence, long atMs)
    {
        var signal = new EventValue(name, name, "1"u8.ToArray(), "") { AtUnixMs = atMs };
        var stamp = HlcTimestamp.From(OlderSignalMs + (long)sequence, 0);
        _bucket.Merge(new Cell(new CellKey(Run, CellKind.Event, signal.KeyAt(stamp)), stamp, new(1), new(1, sequence), signal.Encode()));
    }

    private Step OpenWait(string name, long deadlineMs)
    {
        var wait = new Step(HandRun.Wait(1, name, deadlineMs), null!, 0);
        _inbox.AddWait(wait);
        return wait;
    }
}
