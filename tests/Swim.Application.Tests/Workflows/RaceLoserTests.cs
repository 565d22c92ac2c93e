using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using static System.TimeSpan;

namespace Swim.Application.Tests.Workflows;

/// <summary>Calls that succeed although they have lost a race.</summary>
public sealed class RaceLoserTests
{
    private static readonly string[] Hotels = ["a", "b", "c"];

    [Theory, InlineData("nothing", 0), InlineData("await", 1), InlineData("result", 1), InlineData("status", 1), InlineData("any", 1)]
    [InlineData("all", 2)]
    public async Task An_uncancelled_loser_is_compensated_unless_the_method_uses_it_later(string use, int usedLosers)
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunForTextAsync(
            async wf =>
            {
                var bookings = Array.ConvertAll(Hotels, hotel => BookAsync(wf, hotel));
                var winner = await Task.WhenAny(bookings);
                var loser = Array.Find(bookings, booking => booking != winner)!;
                await wf.DelayAsync(FromMinutes(1));
                if (use == "await") await loser;
                if (use == "result") loser.GetAwaiter().GetResult();
                if (use == "status" && loser.IsCompletedSuccessfully) await wf.DelayAsync(FromMinutes(1));
                if (use == "any") await Task.WhenAny(loser, wf.DelayAsync(FromMinutes(1)));
                if (use == "all") await Task.WhenAll(bookings);
                return Hotels[Array.IndexOf(bookings, winner)];
            },
            name: $"loser {use}");

        await cluster.AdvanceAsync(FromMinutes(5));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        var chosen = await run.ResultAsync<string>();
        var unused = Hotels.Where(hotel => hotel != chosen).Skip(usedLosers);
        Assert.Equal(unused.Select(static hotel => $"cancel {hotel}"), cluster.Effects().Done.Skip(Hotels.Length).Order());
    }

    [Fact]
    public async Task A_call_that_was_in_no_race_is_kept_without_being_awaited()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(static async wf =>
        {
            _ = BookAsync(wf, "a");
            await wf.DelayAsync(FromMinutes(1));
        });

        await cluster.AdvanceAsync(FromMinutes(5));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.Equal(["book a"], cluster.Effects().Done);
    }

    [Theory, InlineData("nothing", "cancel b", 0), InlineData("await", "", 0), InlineData("status", "", 1)]
    [InlineData("hold", "cancel b", 1), InlineData("hold and cancel", "", 1), InlineData("hold and await", "", 0)]
    public async Task A_loser_within_an_async_method_is_compensated_if_it_is_unused_and_reported_if_it_may_be(
        string use, string undone, int strays)
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(
            async wf =>
            {
                using var losing = new CancellationTokenSource();
                var loser = BookLateAsync();
                await Task.WhenAny(BookAsync(wf, "a"), loser);
                if (use == "hold and cancel")
                {
                    await wf.DelayAsync(FromSeconds(5));
                    losing.Cancel();
                }

                await wf.DelayAsync(FromMinutes(1));
                if (use.EndsWith("await", StringComparison.Ordinal)) await loser;
                if (use == "status") wf.SetStatus(loser.IsCompletedSuccessfully);

                async Task BookLateAsync()
                {
                    if (use.StartsWith("hold", StringComparison.Ordinal)) await BookAsync(wf, "hold");
                    await wf.DelayAsync(FromSeconds(10), cancel: losing.Token);
                    await BookAsync(wf, "b");
                }
            },
            name: $"method {use}");

        await cluster.AdvanceAsync(FromMinutes(5));

        var status = await run.StatusAsync();
        Assert.Equal(WorkflowState.Succeeded, status.State);
        Assert.Equal(undone, string.Concat(cluster.Effects().Done.Where(static done => done.StartsWith('c'))));
        Assert.Equal(strays, status.Rollback?.Owed ?? 0);
    }

    [Theory, InlineData("status"), InlineData("successor")]
    public async Task A_loser_is_kept_if_the_method_passes_on_its_success(string use)
    {
        await using var cluster = MethodCluster.Start();
        var (withLoser, withoutLoser) = (Scripted.Child(static _ => Task.CompletedTask), Scripted.Child(static _ => Task.CompletedTask));
        await cluster.RunAsync(
            async wf =>
            {
                var bookings = new[] { BookAsync(wf, "a"), BookAsync(wf, "b") };
                await Task.WhenAny(bookings);
                await wf.DelayAsync(FromMinutes(1));
                var next = Array.TrueForAll(bookings, static booking => booking.IsCompletedSuccessfully) ? withLoser : withoutLoser;
                if (use == "status") wf.SetStatus(next);
                else wf.ContinueAs((Scripted s) => s.RunAsync(next));
            },
            name: $"passes on {use}");

        await cluster.AdvanceAsync(FromMinutes(5));

        Assert.Equal(["book a", "book b"], cluster.Effects().Done.Order());
    }

    // There are more losers than trials. A method that checks statuses needs a trial for each loser, so some stay undecided.
    [Theory, InlineData("await", 1, false), InlineData("collect", 0, false), InlineData("status", 0, true)]
    public async Task A_loser_among_many_used_ones_is_compensated_or_reported(string use, int undone, bool hasStrays)
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.RunAsync(
            async wf =>
            {
                var bookings = Enumerable.Range(0, 14).Select(hotel => BookAsync(wf, $"{hotel}")).ToList();
                bookings.Remove(await Task.WhenAny(bookings));
                await wf.DelayAsync(FromMinutes(1));
                while (use == "collect" && bookings.Count > 0)
                {
                    bookings.Remove(await Task.WhenAny(bookings));
                    await wf.DelayAsync(FromSeconds(1));
                }

                foreach (var booking in bookings.SkipLast(1).Where((_, at) => use == "await" || at == 0)) await booking;
                if (use == "status") wf.SetStatus(bookings.SkipLast(1).Count(static booking => booking.IsCompletedSuccessfully));
            },
            name: $"many {use}");

        await cluster.AdvanceAsync(FromMinutes(5));

        var status = await run.StatusAsync();
        Assert.Equal(WorkflowState.Succeeded, status.State);
        Assert.Equal(undone, cluster.Effects().Done.Count(static done => done.StartsWith('c')));
        Assert.Equal(hasStrays, status.Rollback?.Owed > 0);
    }

    [Theory, InlineData(WorkflowState.Failed), InlineData(WorkflowState.Cancelled)]
    public async Task The_loser_of_a_successful_request_is_reported_if_the_run_does_not_succeed(WorkflowState end)
    {
        await using var cluster = MethodCluster.Start();
        var book = new SwimRequest<string, string>("book");
        var run = await cluster.RunAsync(
            async wf =>
            {
                wf.On(book, async guest =>
                {
                    await Task.WhenAny(BookAsync(wf, "a"), BookAsync(wf, "b"));
                    return guest;
                });
                await wf.WaitUntilAsync(static () => false, FromHours(1));
                throw new TaskFailedException("CLOSED", "The hotel has closed.");
            },
            name: $"request {end}");
        await run.AskAsync(book, "guest");
        await cluster.AdvanceAsync(FromMinutes(1));

        if (end == WorkflowState.Cancelled) await run.CancelAsync();
        await cluster.AdvanceAsync(FromHours(2));

        var status = await run.StatusAsync();
        Assert.Equal(end, status.State);
        Assert.Equal(["book a", "book b"], cluster.Effects().Done.Order());
        Assert.Equal("STRAY_EFFECT", Assert.Single(status.Rollback?.Effects ?? []).Error.Code);
    }

    private static Task BookAsync(WorkflowContext wf, string hotel)
    {
        var (book, cancel) = ($"book {hotel}", $"cancel {hotel}");
        return wf.CallAsync((Tools t) => t.Note(book, null), undo: t => t.Note(cancel, null));
    }
}
