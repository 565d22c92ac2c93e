using Swim.Node;
using static Swim.Application.Tests.Deployment.Instance;

namespace Swim.Application.Tests.Deployment;

/// <summary>An instance restarts with an outdated member list, and with open jobs that its peer may have finished.</summary>
[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
public sealed class ReturningInstanceTests
{
    private const int NotJoined = 1081;
    private const int NoPeerFound = 1089;
    private const int Jobs = 10;
    private const string Discovery = "DiscoverySeconds=60";
    private const string WithoutHandler = "Handler=false";

    private readonly Journal _journal = new();
    private readonly MemoryMemberStore _store = new();

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task It_accepts_jobs_but_starts_none_until_it_has_read_the_table()
    {
        await using var all = Deploy();
        await LeaveOpenJobsAsync(all, Discovery);
        var peer = await FinishJobsAsync(all, Discovery);
        var database = new TaskCompletionSource();
        _store.Available = database.Task;

        var returned = await all.StartAsync("b", Discovery);
        var job = await returned.Client.EnqueueAsync<Mailer>(m => m.Send(7));
        await returned.StoreJobAsync();
        Assert.Equal(WorkflowState.Running, await job.StateAsync());
        database.SetResult();

        Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync()).State);
        await AssertNothingRepeatsAsync(peer, returned);
    }

    [Theory, InlineData("localhost"), InlineData("127.0.0.1"), InlineData(null)]
    [Trait("Speed", "Long")]
    public async Task It_first_calls_its_seeds_and_the_saved_addresses(string? seedHost)
    {
        await using var all = Deploy();
        var oldPort = await LeaveOpenJobsAsync(all, "SWIM_BIND=127.0.52.9");
        var peer = await FinishJobsAsync(
            all, seedHost is null ? ["SWIM_BIND=127.0.52.9", $"SWIM_GRPC_PORT={oldPort}", "SWIM_HTTP_PORT=0", "SWIM_UDP_PORT=0"] : []);

        var returned = await all.StartAsync("b", seedHost is null ? [] : [$"SWIM_SEEDS={seedHost}:{peer.Node.GrpcPort}"]);

        await AssertNothingRepeatsAsync(peer, returned);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task It_continues_alone_if_the_database_hangs_and_the_peer_is_down()
    {
        await using var all = Deploy();
        await LeaveOpenJobsAsync(all, Discovery);
        _store.Available = new TaskCompletionSource().Task;

        var returned = await all.StartAsync("b", "DiscoverySeconds=1");

        await UntilAsync("the jobs have run", () => _journal.Lines.Count == Jobs);
        Assert.Single(returned.Lines(NoPeerFound));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task It_can_stop_during_the_search_and_fires_its_schedules_after_the_next_one()
    {
        await using var all = Deploy();
        await LeaveOpenJobsAsync(all, Discovery);
        _store.Available = new TaskCompletionSource().Task;
        var searching = await all.StartAsync("b", Discovery);
        await searching.Client.CreateScheduleAsync(
            new() { Name = "s", Cron = "@every 1s", Document = "tasks: [{ id: t, tool: 'work:run' }]" });

        await searching.StopAsync();
        Assert.Empty(_journal.Lines);
        Assert.Empty(searching.Lines(NoPeerFound));
        await all.StartAsync("b", "DiscoverySeconds=1");

        await UntilAsync("the jobs and the schedule have run", () => _journal.Lines.Count > Jobs);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task With_WaitForPeer_it_starts_nothing_until_it_finds_its_peer_in_the_table()
    {
        string[] settings = ["DiscoverySeconds=1", "Swim:Node:WaitForPeer=true"];
        await using var all = Deploy();
        await LeaveOpenJobsAsync(all, Discovery);

        var returned = await all.StartAsync("b", settings);
        await UntilAsync("it reports that it waits", () => returned.Lines(NotJoined).Count > 0);
        Assert.False(returned.Node.IsReady);
        Assert.Empty(_journal.Lines);
        var peer = await all.StartAsync("a", settings);

        await UntilTogetherAsync(peer, returned);
        await UntilAsync("the jobs have run", () => _journal.Lines.Count >= Jobs);
    }

    // Both disks get the jobs, and b saves a as dead. Returns the port that a had.
    private static async Task<int> LeaveOpenJobsAsync(Instances all, string setting)
    {
        var a = await all.StartAsync("a", setting, WithoutHandler);
        await UntilAsync("a is ready", () => a.Node.IsReady);
        var b = await all.StartAsync("b", setting, WithoutHandler, $"SWIM_SEEDS={a.Members.Single().Meta.GrpcAddress}");
        await UntilTogetherAsync(a, b);
        for (var job = 0; job < Jobs; job++) await a.Client.StartAsync("tasks: [{ id: t, tool: 'work:run' }]");
        await a.StopAsync();
        await UntilTogetherAsync(b);
        await b.StopAsync();
        return a.Node.GrpcPort;
    }

    private async Task<Instance> FinishJobsAsync(Instances all, params string[] settings)
    {
        var peer = await all.StartAsync("a", settings);
        await UntilAsync("the jobs have run", () => _journal.Lines.Count == Jobs);
        await peer.RunJobAsync();
        return peer;
    }

    private async Task AssertNothingRepeatsAsync(Instance peer, Instance returned)
    {
        await UntilTogetherAsync(peer, returned);
        await returned.RunJobAsync();
        Assert.Equal(Jobs, _journal.Lines.Count);
        Assert.Empty(returned.Lines(NoPeerFound));
    }

    // The unique cluster name keeps a call to an old port from joining the node of another test.
    private Instances Deploy()
    {
        var cluster = $"{Guid.NewGuid():N}";
        return new Instances((swim, settings) =>
        {
            swim.Services.AddSwimNode(node => node.Cluster = cluster);
            if (settings["Handler"] is null) swim.AddTask("work:run", () => _journal.Add("run"));
            if (!int.TryParse(settings["DiscoverySeconds"], out var seconds)) return;
            swim.Services.AddSingleton<IMemberStore>(_store).AddSwimNode(options => options.Node = node =>
                node with { Discovery = node.Discovery! with { Period = TimeSpan.FromSeconds(seconds) } });
        });
    }
}
