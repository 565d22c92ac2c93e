using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Swim.Application.Tests.Outbox;
using Swim.Cluster.Tests;
using Swim.Core.Membership;
using Swim.EntityFrameworkCore;
using Swim.Node;
using Swim.Node.Encryption;
using Swim.Node.Hosting.Discovery;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;
using static Swim.Application.Tests.Deployment.Instance;

namespace Swim.Application.Tests.Deployment;

public sealed class MembersDb(DbContextOptions<MembersDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimMembers();
}

/// <summary>Real nodes that find each other through a real database.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
public sealed class DiscoveryTests(Databases databases)
{
    private const int Founded = 1080, Problem = 1086, SecondCluster = 1413;
    private const string Ephemeral = "SWIM_EPHEMERAL=true";

    // With the real period, no running member of a busy machine is taken for silent.
    private const string RealPeriod = "Period=0:0:15";

    private string _connection = "";

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task Five_instances_that_start_at_once_found_one_cluster(string kind)
    {
        await using var all = await DeployAsync(kind);

        var five = await Task.WhenAll(Enumerable.Range(0, 5).Select(n => Task.Run(() => all.StartAsync($"n{n}", RealPeriod))));

        await UntilTogetherAsync(five);
        Assert.Single((await UntilListedAsync(five)).DistinctBy(static entry => entry.Cluster));
        await UntilAsync("a new cluster is reported", () => five.Any(static one => one.Lines(Founded).Count > 0));
        Assert.Single(five.SelectMany(static one => one.Lines(Founded)));
        await five[4].RunJobAsync();
        Assert.Empty(five.SelectMany(static one => one.Lines(Problem).Concat(one.Lines(SecondCluster))));
    }

    [Fact]
    public async Task The_first_instance_reports_the_new_cluster_although_another_joins_before_the_database_responds()
    {
        var response = new TaskCompletionSource();
        var store = new MemoryMemberStore { FirstWriteResponse = response.Task };
        await using var all = new Instances((swim, _) => swim.Services.AddSingleton<IMemberStore>(store));
        var starting = all.StartAsync("first");
        await UntilAsync("the first instance is listed", () => store.HasList);
        var second = await all.StartAsync("second");
        var first = await starting;
        await UntilTogetherAsync(first, second);

        response.SetResult();

        await UntilAsync("the new cluster is reported", () => first.Lines(Founded).Count == 1);
        Assert.Empty(second.Lines(Founded));
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task Of_two_writers_that_have_read_the_same_only_the_first_succeeds(string kind)
    {
        await using var all = await DeployAsync(kind);
        var swim = new ServiceCollection().AddScoped(_ => Open()).AddSwimNode().DiscoverThrough<MembersDb>("shop");
        await using var services = swim.Services.BuildServiceProvider();
        var table = services.GetRequiredService<IMemberStore>();

        foreach (var text in new[] { "inserted", "updated" })
        {
            var read = await table.ReadAsync("shop", default);
            Assert.True(await table.TryWriteAsync("shop", read, text, default));
            Assert.False(await table.TryWriteAsync("shop", read, "late", default));
            Assert.Equal(text, (await table.ReadAsync("shop", default))!.Text);
        }

        Assert.Null(await table.ReadAsync("SHOP", default));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Members_work_and_restart_without_the_database_and_a_new_instance_waits_for_it()
    {
        await using var all = await DeployAsync();
        var (a, b) = await PairAsync(all);
        var reachable = _connection;
        _connection = $"Data Source={all.PathOf("missing/shop.db")}";

        await a.UntilHealthAsync(Degraded, "The node works, but new instances may not find it");
        await b.StopAsync();
        b = await all.StartAsync("b");
        await UntilTogetherAsync(a, b);
        await b.RunJobAsync();
        var c = await all.StartAsync("c");
        await c.UntilHealthAsync(Unhealthy, "Check that the database is up");
        _connection = reachable;

        await UntilTogetherAsync(a, b, c);
        await a.UntilHealthAsync(Healthy);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_lone_member_restarts_without_the_database()
    {
        await using var all = await DeployAsync();
        await (await ListedAsync(all, "a")).StopAsync();
        _connection = $"Data Source={all.PathOf("missing/shop.db")}";

        var restarted = await all.StartAsync("a");

        await UntilAsync("it is ready", () => restarted.Node.IsReady);
        await restarted.RunJobAsync();
    }

    [Theory, InlineData("Name=shop-staging"), InlineData("SWIM_CLUSTER=other"), InlineData("environment=Staging")]
    [Trait("Speed", "Long")]
    public async Task Another_scope_is_another_cluster(string setting)
    {
        await using var all = await DeployAsync();
        var a = await ListedAsync(all, "a");

        var b = await all.StartAsync("b", setting);

        await UntilListedAsync(a, b);
        await b.UntilHealthAsync(Healthy);
        Assert.Single(b.Lines(Founded));
        Assert.Single(a.Members);
    }

    [Theory, InlineData("on"), InlineData("off")]
    [Trait("Speed", "Long")]
    public async Task Only_an_instance_with_the_same_keys_joins(string tls)
    {
        await using var all = await DeployAsync();
        foreach (var name in new[] { "ours", "theirs" })
            KeysFile.Write(all.PathOf(name), KeyRing.Of(new EncryptionKey(RandomNumberGenerator.GetBytes(EncryptionKey.SecretBytes))));
        var (a, b) = await PairAsync(all, $"SWIM_TLS={tls}", $"SWIM_KEYS_FILE={all.PathOf("ours")}");

        var other = await all.StartAsync("c", $"SWIM_TLS={tls}", $"SWIM_KEYS_FILE={all.PathOf("theirs")}");
        var without = await all.StartAsync("d");

        await other.UntilHealthAsync(Unhealthy, "have other keys. Give every instance the same Swim:Node:KeysFile");
        await without.UntilHealthAsync(Unhealthy, "have other keys");
        await b.RunJobAsync();
        Assert.Equal(2, a.Members.Count());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Two_clusters_with_data_are_reported_and_only_seeds_merge_them()
    {
        await using var all = await DeployAsync();
        var before = await all.StartAsync("b", "Name=");
        var job = await before.StoreJobAsync();
        await before.StopAsync();
        var a = await ListedAsync(all, "a");

        var b = await all.StartAsync("b");
        await a.UntilHealthAsync(Degraded, "A second cluster");
        await b.UntilHealthAsync(Degraded, $"Swim:Node:Seeds 127.0.0.1:{a.Node.GrpcPort}");
        var c = await all.StartAsync("c");
        await c.UntilHealthAsync(Degraded, "A second cluster");
        Assert.Equal(3, a.Members.Count() + b.Members.Count());

        await b.StopAsync();
        b = await all.StartAsync("b", $"SWIM_SEEDS=127.0.0.1:{a.Node.GrpcPort}");
        await UntilTogetherAsync(a, b, c);
        await a.UntilHealthAsync(Healthy);
        Assert.Equal(WorkflowState.Running, await a.Client.Workflow(job).StateAsync());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_new_instance_with_seeds_joins_their_cluster_and_not_the_listed_one()
    {
        await using var all = await DeployAsync();
        var listed = await ListedAsync(all, "a");
        var seed = await all.StartAsync("b", "Name=");

        var next = await all.StartAsync("c", $"SWIM_SEEDS=127.0.0.1:{seed.Node.GrpcPort}");

        await UntilTogetherAsync(seed, next);
        await next.UntilHealthAsync(Degraded, "A second cluster");
        Assert.Single(listed.Members);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Members_whose_addresses_have_all_changed_find_each_other_again()
    {
        await using var all = await DeployAsync();
        var (a, b) = await PairAsync(all, "SWIM_BIND=127.0.52.2");
        await Task.WhenAll(a.StopAsync(), b.StopAsync());

        (a, b) = await PairAsync(all, "SWIM_BIND=127.0.52.3");

        Assert.Empty(new[] { a, b }.SelectMany(static one => one.Lines(Problem).Concat(one.Lines(SecondCluster))));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_listed_address_that_has_passed_to_another_deployment_is_not_joined()
    {
        await using var all = await DeployAsync();
        var gone = await ListedAsync(all, "a", "SWIM_BIND=127.0.52.4");
        await gone.StopAsync();
        var staging = await all.StartAsync(
            "s", "Name=staging", "SWIM_BIND=127.0.52.4", $"SWIM_GRPC_PORT={gone.Node.GrpcPort}", "SWIM_HTTP_PORT=0", "SWIM_UDP_PORT=0");

        var next = await all.StartAsync("b");

        await next.UntilHealthAsync(Unhealthy, "are down");
        Assert.Single(staging.Members);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData]
    [Trait("Speed", "Long")]
    public async Task A_missing_table_says_what_to_do_and_may_come_later(string kind)
    {
        await using var all = await DeployAsync(kind, hasTable: false);
        var app = await all.StartAsync("a");

        var health = await app.UntilHealthAsync(Unhealthy, "calls AddSwimMembers(), and that its migration is applied");
        Assert.Equal(health, (await Assert.ThrowsAsync<SwimException>(app.StoreJobAsync)).Message);
        await CreateTableAsync();

        await app.UntilHealthAsync(Healthy);
    }

    [Theory, InlineData("Swim:Node:Bootstrap=true"), InlineData("environment=Development")]
    [Trait("Speed", "Long")]
    public async Task After_the_loss_of_the_only_disk_a_new_cluster_needs_permission(string permission)
    {
        await using var all = await DeployAsync();
        await (await ListedAsync(all, "lost", permission)).StopAsync();

        var next = await all.StartAsync("empty", permission);

        await next.UntilHealthAsync(Healthy);
        Assert.Single(next.Lines(Founded));
        await UntilListedAsync(next);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Without_permission_a_new_instance_says_what_to_do_and_joins_when_a_member_returns()
    {
        await using var all = await DeployAsync();
        await (await ListedAsync(all, "a")).StopAsync();

        var next = await all.StartAsync("b");
        await next.UntilHealthAsync(Unhealthy, "If those are gone for good, set Swim:Node:Bootstrap");
        await next.StopAsync();
        next = await all.StartAsync("b");

        await next.UntilHealthAsync(Unhealthy, "are down");
        await UntilTogetherAsync(await all.StartAsync("a"), next);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_instance_that_may_bootstrap_joins_a_cluster_that_runs()
    {
        await using var all = await DeployAsync();

        var (a, b) = await PairAsync(all, "SWIM_BOOTSTRAP=true", RealPeriod);

        Assert.Single(a.Lines(Founded).Concat(b.Lines(Founded)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Ephemeral_instances_hand_their_jobs_on_and_the_last_one_empties_the_list()
    {
        await using var all = await DeployAsync();
        var (a, b) = await PairAsync(all, Ephemeral, RealPeriod);
        var job = await a.StoreJobAsync();

        await a.StopAsync();
        await UntilListedAsync(b);
        Assert.Equal(WorkflowState.Running, await b.Client.Workflow(job).StateAsync());
        await b.StopAsync();

        await UntilListedAsync();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_dead_ephemeral_member_is_removed_and_a_dead_ephemeral_cluster_is_founded_anew()
    {
        await using var all = await DeployAsync();
        var a = await ListedAsync(all, "a", Ephemeral, "SWIM_REMOVE_DEAD_AFTER=1s");
        var b = await all.StartAsync("b", Ephemeral, RealPeriod);
        await UntilListedAsync(a, b);

        await DieAsync(b);
        await UntilTogetherAsync(a);
        var successor = await all.StartAsync("successor", Ephemeral, RealPeriod);
        await UntilAsync("it is removed", () => a.Members.All(member => member.Id != b.Node.Id));
        await successor.StopAsync();
        await UntilListedAsync(a);
        await DieAsync(a);

        await ListedAsync(all, "c", Ephemeral);

        // It neither leaves nor takes itself off the list.
        async Task DieAsync(Instance instance)
        {
            var reachable = _connection;
            _connection = $"Data Source={all.PathOf("missing/shop.db")}";
            await instance.Node.StopAsync();
            _connection = reachable;
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_ephemeral_member_acknowledges_a_sole_copy_only_once_its_entry_says_so()
    {
        await using var all = await DeployAsync();
        var (a, b) = await PairAsync(all, Ephemeral, RealPeriod);
        var reachable = _connection;
        _connection = $"Data Source={all.PathOf("missing/shop.db")}";
        await b.Node.StopAsync();
        await UntilTogetherAsync(a);
        using var impatient = new SwimClient(a.ClientOptions with { RoundsMax = 1 });

        var refusal = await Assert.ThrowsAsync<SwimException>(() => impatient.EnqueueAsync<Mailer>(m => m.Send(7)));
        _connection = reachable;
        await a.StoreJobAsync();

        Assert.Contains("may remove it with its data", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(await UntilListedAsync(a, b), entry => entry.Id == a.Node.Id && entry.HasSoleCopies);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_silent_member_counts_as_dropped_unless_it_has_sole_copies(bool isMarked)
    {
        var own = new ListedMember("1", "m", "a:1", "1", [], true, DateTimeOffset.UnixEpoch);
        var list = ListedMember.Parse(ListedMember.Format([own, own with { Node = "2", Address = "b:1", HasSoleCopies = isMarked }]));
        var renewals = new RenewalTracker(TimeSpan.Zero, new SecondsClock());
        renewals.OnRead(list);

        Assert.Equal(isMarked, new DiscoveryView(list, own, MembersSnapshot.Empty, renewals).Addresses.Contains("b:1"));
    }

    [Fact]
    public void A_mark_is_too_late_after_a_silence_and_lasts_until_all_work_has_had_its_copies()
    {
        var clock = new SecondsClock();
        var guard = new RemovalGuard(TimeSpan.FromSeconds(45), clock);
        Assert.False(RenewAt(0));
        var marked = guard.RequestFlagAsync();

        RenewAt(45, isCutOff: true);
        RenewAt(60, isCutOff: true);
        Assert.False(marked.IsCompleted);
        Assert.Equal([true, true, false], [RenewAt(75), RenewAt(104), RenewAt(105)]);
        Assert.Equal([true, false], [marked.IsCompleted, guard.RequestFlagAsync().IsCompleted]);

        bool RenewAt(long second, bool isCutOff = false)
        {
            clock.Second = second;
            var mark = guard.BeginRound(hasCopies: !isCutOff);
            guard.OnRenewed(mark, reachesMajority: !isCutOff);
            return mark is not null;
        }
    }

    [Theory, InlineData(""), InlineData("null"), InlineData("[null]"), InlineData("[{}]"), InlineData("{}")]
    public void A_damaged_list_is_not_taken_for_an_empty_one(string text) =>
        Assert.Throws<InvalidDataException>(() => ListedMember.Parse(text));

    [Fact]
    public void The_time_in_which_the_database_was_down_is_no_silence()
    {
        var clock = new SecondsClock();
        var renewals = new RenewalTracker(TimeSpan.FromSeconds(45), clock);
        var entry = new ListedMember("1", "m", "a:1", "1", [], true, DateTimeOffset.UnixEpoch);

        Assert.False(IsSilentAt(0));
        renewals.OnFailure();

        Assert.Equal([false, false, true], [IsSilentAt(600), IsSilentAt(644), IsSilentAt(645)]);

        bool IsSilentAt(int second)
        {
            clock.Second = second;
            renewals.OnRead([entry]);
            return renewals.IsSilent(entry);
        }
    }

    [Fact]
    public async Task A_test_cluster_never_opens_the_database()
    {
        var opened = 0;
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<MembersDb>(_ => opened++).AddSingleton<Journal>();
        builder.Services.AddSwimNode().AddTasks<Mailer>().DiscoverThrough<MembersDb>("shop").Services.AddSwimTestCluster();
        using var host = builder.Build();
        await host.StartAsync();
        var cluster = host.Services.GetRequiredService<SwimTestCluster>();

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7));
        await cluster.SettleAsync();

        Assert.Equal((WorkflowState.Succeeded, 0), (await job.StateAsync(), opened));
        await host.StopAsync();
    }

    private async Task<Instances> DeployAsync(string kind = Databases.Sqlite, bool hasTable = true)
    {
        _connection = await databases.NewAsync(kind);
        if (hasTable) await CreateTableAsync();
        return new Instances((swim, settings) =>
        {
            if (settings["Name"] is "") return;
            var period = TimeSpan.Parse(settings["Period"] ?? "0:0:0.3", System.Globalization.CultureInfo.InvariantCulture);
            swim.DiscoverThrough<MembersDb>(settings["Name"] ?? "shop");
            swim.Services.AddDbContext<MembersDb>(options => ShopDb.Connect(options, _connection));
            swim.Services.AddSwimNode(o => o.Node = node =>
                node with { Discovery = node.Discovery! with { Period = period, UnregisterTimeout = TimeSpan.FromSeconds(20) } });
        });
    }

    private async Task<Instance> ListedAsync(Instances all, string directory, params string[] settings)
    {
        var instance = await all.StartAsync(directory, settings);
        await instance.UntilHealthAsync(Healthy);
        await UntilListedAsync(instance);
        return instance;
    }

    private async Task<(Instance, Instance)> PairAsync(Instances all, params string[] settings)
    {
        var pair = await Task.WhenAll(all.StartAsync("a", settings), all.StartAsync("b", settings));
        await UntilTogetherAsync(pair);
        await UntilListedAsync(pair);
        return (pair[0], pair[1]);
    }

    private async Task<List<ListedMember>> UntilListedAsync(params Instance[] expected)
    {
        await using var db = Open();
        List<ListedMember> list = [];
        await TestCluster.UntilAsync($"just these {expected.Length} are listed", async () =>
        {
            list = [.. (await db.Set<SwimMembersRow>().Select(static row => row.Members).ToListAsync()).SelectMany(ListedMember.Parse)];
            return list.Select(static entry => entry.Id).Order().SequenceEqual(expected.Select(static one => one.Node.Id).Order());
        });
        return list;
    }

    private async Task CreateTableAsync()
    {
        await using var db = Open();
        await db.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();
    }

    private MembersDb Open()
    {
        var options = new DbContextOptionsBuilder<MembersDb>();
        ShopDb.Connect(options, _connection);
        return new MembersDb(options.Options);
    }

    private sealed class SecondsClock : TimeProvider
    {
        public long Second { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Second;
    }
}
