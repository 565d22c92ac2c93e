using FsCheck.Xunit;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning.Queue;

/// <summary>In which order waiting things are served.</summary>
public sealed class FairQueueTests
{
    private static readonly TimeSpan Aging = TimeSpan.FromSeconds(60);

    [Property]
    public void With_one_key_it_is_the_order_of_aged_priority_and_arrival(
        (byte Priority, byte Second, byte Line, bool Leaves)[] things, byte now)
    {
        var queue = Queue();
        var all = things
            .Select(static (thing, at) => (At: at, Precedence: new Precedence((Priority)(thing.Priority % 5), thing.Second * 1_000))).ToList();
        foreach (var (at, precedence) in all) queue.Enter(at, things[at].Line % 3, precedence);
        foreach (var (at, _) in all.Where(one => things[one.At].Leaves)) queue.Leave(at);
        queue.Age(now * 2_000);
        var staying = all.Where(one => !things[one.At].Leaves);
        var expected = staying.OrderBy(one => (one.Precedence.AgedAt(now * 2_000, Aging), one.Precedence.SinceMs))
            .Select(static one => one.At);
        Assert.Equal(expected, Serve(queue));
        Assert.Empty(queue.Lines);
    }

    [Fact]
    public void A_line_that_cannot_be_served_holds_up_only_its_like()
    {
        var queue = Queue();
        for (var at = 0; at < 4; at++) queue.Enter(at, at % 2, new Precedence(Priority.Normal, 0));
        Assert.Equal([1, 3], Serve(queue, closed: 0));
        Assert.Equal([0, 2], Serve(queue));
    }

    [Fact]
    public void A_key_that_comes_late_gets_its_share_and_no_more()
    {
        var queue = Queue();
        for (var at = 0; at < 500; at++) queue.Enter(at, at % 3, new Precedence(Priority.Normal, 0, Key: 1));
        Assert.Equal(Enumerable.Range(0, 100), Serve(queue).Take(100));
        for (var at = 500; at < 1_000; at++) queue.Enter(at, 0, new Precedence(Priority.Normal, 1, Key: 2, Weight: 4));
        Assert.Equal(80, Serve(queue).Take(100).Count(static item => item >= 500));
    }

    private static FairQueue<int, int> Queue() => new(Aging, static _ => "");

    private static IEnumerable<int> Serve(FairQueue<int, int> queue, int closed = -1)
    {
        while (queue.Next(line => line.Key != closed) is { } next)
        {
            queue.Serve(next);
            yield return next.Item;
        }
    }
}
