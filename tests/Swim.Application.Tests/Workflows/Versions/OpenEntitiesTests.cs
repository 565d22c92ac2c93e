using Swim.Client.Workflows;
using Swim.Client.Workflows.Journals;
using static Swim.Application.Tests.Workflows.Versions.Baskets;
using static Swim.Application.Tests.Workflows.Versions.Quotes;

namespace Swim.Application.Tests.Workflows.Versions;

public sealed class OpenEntitiesTests : IDisposable
{
    private const string RenamedMember = "UNREAD_MEMBER: Nothing reads the stored member 'Renamed.total' in ";

    private static readonly SwimRequest<Original, int> Offer = Basket<Original, Original>.Offer;

    private readonly string _path = Path.GetTempFileName();
    private readonly SwimTestCluster _cluster = new(static swim => swim.AddWorkflows<Unchanged>().AddWorkflows<SlowToStop>());
    private readonly SwimEntity _basket;

    public OpenEntitiesTests() =>
        _basket = _cluster.Client.Entity("basket", (Unchanged basket) => basket.RunAsync(new[] { new Original() }));

    public void Dispose()
    {
        _cluster.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public async Task Replies_and_rejections_replay_and_their_values_may_change()
    {
        var run = await _basket.StartAsync();
        Assert.Equal(1, await run.AskAsync(Offer, new Original()));
        await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(Offer, new Original()));
        await Assert.ThrowsAsync<SwimRequestException>(() => run.AskAsync(new SwimRequest<string, int>(Offer.Name), "unreadable"));
        Assert.Equal(2, await run.AskAsync(Count));

        Assert.Empty(await CheckAsync<Unchanged>());
        Assert.Empty(await CheckAsync<OtherReply>());
        Assert.StartsWith(RenamedMember, Assert.Single(await CheckAsync<Basket<Original, Renamed>>()));

        await ContinueAsync("now");
        var journal = await JournalDownloader.ReadAsync(_cluster.Client, "", run.Id, default);
        await File.WriteAllTextAsync(_path, JournalText.Write(journal, isIndented: true));

        Assert.Equal(5, journal.SwimJournal);
        Assert.Empty(await ReplayOf<Unchanged>().CheckFileAsync(_path));
        Assert.Empty(await ReplayOf<OtherReply>().CheckFileAsync(_path));
    }

    [Fact]
    public async Task Adding_or_removing_a_handler_needs_a_guard()
    {
        await _basket.AskAsync(Count);

        Assert.Matches("REPLAY_MISMATCH: .*the wait for 'clear' .* is new", Assert.Single(await CheckAsync<HandlerAdded>()));
        Assert.Matches("REPLAY_MISMATCH: .*the wait for 'rest' .* is missing", Assert.Single(await CheckAsync<HandlerRemoved>()));
        Assert.Empty(await CheckAsync<HandlerAddedWithGuard>());
        Assert.Empty(await CheckAsync<HandlerRemovedWithGuard>());
    }

    [Theory, InlineData("busy handler"), InlineData("before the handover"), InlineData("after the handover")]
    public async Task An_unreceived_request_is_read_with_the_new_type(string moment)
    {
        if (moment == "busy handler") await _basket.SignalAsync(Rest, 1);
        else await _basket.SignalAsync(Continue, "slowly");
        if (moment == "after the handover") await _cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        await _basket.SignalAsync(new SwimEvent<Original>(Offer.Name), new Original());
        await _basket.SignalAsync(new SwimEvent<Original>(Count.Name), new Original());
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Empty(await CheckAsync<Unchanged>());
        Assert.StartsWith($"{RenamedMember}the unreceived signal 'offer'", Assert.Single(await CheckAsync<Basket<Original, Renamed>>()));
        Assert.StartsWith("UNREADABLE_VALUE", Assert.Single(await CheckAsync<Basket<Original, Extended>>()));
    }

    [Theory, InlineData("now"), InlineData("slowly")]
    public async Task The_state_of_a_successor_is_read_with_the_new_parameters(string way)
    {
        await ContinueAsync(way);
        var open = await _cluster.Client.ListAsync(new() { States = { WorkflowState.Running } });
        Assert.Equal(way == "now" ? 1 : 2, open.Workflows.Count);

        Assert.Empty(await CheckAsync<Unchanged>());
        Assert.Empty(await CheckAsync<Basket<Defaulted, Original>>());
        Assert.StartsWith($"{RenamedMember}the arguments", Assert.Single(await CheckAsync<Basket<Renamed, Original>>()));
        Assert.StartsWith("UNREADABLE_VALUE", Assert.Single(await CheckAsync<Basket<Extended, Original>>()));
        Assert.Matches("UNREAD_MEMBER: .*quotes'", Assert.Single(await CheckAsync<ParameterRenamed>()));
    }

    [Fact]
    public async Task A_run_that_continues_after_it_was_listed_leads_to_the_newest_run_once()
    {
        var listed = (await _basket.StartAsync()).Id;
        for (var round = 0; round < 3; round++) await ContinueAsync("now");
        var newest = (await _basket.StartAsync()).Id;

        Assert.Equal([listed, newest], await ReadAsync(listed));
        Assert.Equal([listed], await ReadAsync(listed, newest));

        async Task<IEnumerable<string>> ReadAsync(params string[] ids) =>
            (await new ChainDownloader(_cluster.Client, "", ids).ReadAsync(ids[0], default)).Select(static one => one.Run.WorkflowId);
    }

    [Fact]
    public async Task A_successor_that_is_not_read_is_checked_through_the_decision_to_continue()
    {
        var first = (await _basket.StartAsync()).Id;
        await ContinueAsync("now");

        var journals = await new ChainDownloader(_cluster.Client, "", [first]) { SuccessorsMax = 0 }.ReadAsync(first, default);
        var successor = await new PendingWorkDownloader(_cluster.Client, journals[1], default).AddAsync();
        await File.WriteAllTextAsync(_path, JournalText.Write(successor, isIndented: false));

        Assert.Empty(await ReplayOf<Unchanged>().CheckFileAsync(_path));
        Assert.Equal("UNREAD_MEMBER", Assert.Single(await ReplayOf<Basket<Reduced, Original>>().CheckFileAsync(_path)).Code);
    }

    private static SwimReplay ReplayOf<T>()
        where T : class => new(static swim => swim.AddWorkflows<T>().AddWorkflows<SlowToStop>());

    private async Task ContinueAsync(string way)
    {
        await _basket.SignalAsync(Continue, way);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
    }

    private async Task<IEnumerable<string>> CheckAsync<T>()
        where T : class => (await ReplayOf<T>().CheckOpenRunsAsync(_cluster.Client)).Select(static one => $"{one.Code}: {one.Message}");
}
