using Swim.Client.Workflows;
using static System.TimeSpan;

namespace Swim.Application.Tests.Handlers;

/// <summary>The limits that a worker declares for its handlers.</summary>
public sealed class DeclaredLimitTests
{
    /// <summary>The handlers as an earlier version of the application declared them.</summary>
    public interface IEarlier
    {
        [SwimTask("sms:send", Rate = "1/h")]
        void SendSlowly(string text);

        [SwimTask("sms:send")]
        void SendAtOnce(string text);

        [SwimTask("sms:free", Rate = "1/h", LimitGroup = "gone")]
        void Free(string text);
    }

    public interface ICustomers
    {
        [SwimTask("sms:customer", Rate = "1/h", RateBy = nameof(customer))]
        void Notify(string customer);
    }

    [Theory]
    [InlineData(1, "slow"), InlineData(3, "slow"), InlineData(1, "unlimited"), InlineData(3, "unlimited")]
    [InlineData(1, "yaml"), InlineData(3, "yaml"), InlineData(1, "steps")]
    [Trait("Speed", "Long")]
    public async Task An_enforced_rate_applies_whatever_was_stored_with_the_work(int nodes, string caller)
    {
        await using var cluster = Start(nodes);

        for (var job = 0; job < 35; job++)
        {
            if (caller == "slow") await cluster.Client.EnqueueAsync<IEarlier>(s => s.SendSlowly("a"));
            else if (caller == "unlimited") await cluster.Client.EnqueueAsync<IEarlier>(s => s.SendAtOnce("a"));
            else if (caller == "steps") await cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(false));
            else await cluster.Client.StartAsync("tasks: [{ id: a, tool: 'sms:send', arguments: { text: a } }]");
        }

        await cluster.AdvanceExactlyAsync(FromSeconds(30));
        Assert.Equal(10, SentBy(cluster).Count);
        await cluster.AdvanceExactlyAsync(FromMinutes(2));
        Assert.Equal(30, SentBy(cluster).Count);
    }

    [Fact]
    public async Task A_removed_limit_no_longer_holds_the_backlog_but_a_steps_own_limit_does()
    {
        await using var cluster = Start();

        for (var job = 0; job < 5; job++) await cluster.Client.EnqueueAsync<IEarlier>(s => s.Free("free"));
        for (var job = 0; job < 5; job++) await cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(true));
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal((5, 2), (SentBy(cluster).Count(static text => text == "free"), SentBy(cluster).Count(static text => text == "step")));
    }

    [Fact]
    public async Task Every_caller_shares_the_count_of_an_argument_a_member_or_a_header()
    {
        await using var cluster = Start();
        var north = new JobOptions { Headers = new Dictionary<string, string> { ["tenant"] = "north" } };

        await cluster.Client.EnqueueAsync<Sms>(s => s.ByNumber(7));
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByMember(new Note("north", 1)));
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByHeader("first"), north);
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByHeader("second"), north);
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByHeader("none"));
        await cluster.SettleAsync();
        await cluster.Client.StartAsync("""
            tasks:
              - { id: a, tool: 'sms:number', arguments: { Number: 7 } }
              - { id: b, tool: 'sms:old-number', arguments: { number: 7 } }
              - { id: c, tool: 'sms:number', arguments: { number: 8 } }
              - { id: d, tool: 'sms:member', arguments: { tenant: north, page: 2 } }
              - { id: e, tool: 'sms:member', arguments: { tenant: south, page: 3 } }
              - { id: f, tool: 'sms:header', arguments: { text: also none } }
            """);
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal(["7", "8", "first", "none", "north 1", "south 3"], SentBy(cluster).Order());
    }

    [Fact]
    public async Task An_argument_counts_under_the_name_that_the_interface_gives_it()
    {
        await using var cluster = Start();

        await cluster.Client.EnqueueAsync<Customers>(c => c.Notify("ada"));
        await cluster.Client.StartAsync("""
            tasks:
              - { id: a, tool: 'sms:customer', arguments: { customer: ada } }
              - { id: b, tool: 'sms:customer', arguments: { customer: bob } }
              - { id: c, tool: 'sms:customer', arguments: { customer: eve } }
            """);
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal(["ada", "bob", "eve"], SentBy(cluster).Order());
    }

    [Fact]
    public async Task A_guid_counts_in_any_letter_case()
    {
        await using var cluster = Start();
        const string Id = "aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee";

        foreach (var id in new[] { Id, Id.ToUpperInvariant() })
            await cluster.Client.StartAsync($"tasks: [{{ id: a, tool: 'sms:customer', arguments: {{ id: {id} }} }}]");
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Single(SentBy(cluster));
    }

    [Fact]
    public async Task A_step_that_names_its_handler_has_the_limit()
    {
        await using var cluster = Start();

        await cluster.Client.EnqueueAsync<Campaign>(c => c.CallByNameAsync());
        await cluster.AdvanceAsync(FromMinutes(1));

        Assert.Equal(["7"], SentBy(cluster));
    }

    [Theory, InlineData(1, 1_000), InlineData(3, 1_000)]
    [Trait("Speed", "Long")]
    public async Task A_tenant_that_waits_for_its_rate_limit_holds_up_no_other_tenant(int nodes, int backlog)
    {
        await using var cluster = Start(nodes);
        await EnqueueManyAsync(cluster, backlog, static batch => batch.Enqueue<Sms>(s => s.Sync("big")));
        await cluster.AdvanceExactlyAsync(FromSeconds(20));

        await cluster.Client.EnqueueAsync<Sms>(s => s.Sync("small"));
        await cluster.AdvanceExactlyAsync(FromSeconds(1));

        var before = SentBy(cluster);
        Assert.Contains("small", before);
        await cluster.AdvanceExactlyAsync(FromSeconds(61));
        Assert.InRange(SentBy(cluster).Count - before.Count, 10, 20);
    }

    [Fact, Trait("Speed", "Long")]
    public Task A_backlog_of_100_000_jobs_holds_up_no_other_tenant() =>
        A_tenant_that_waits_for_its_rate_limit_holds_up_no_other_tenant(1, 100_000);

    [Fact]
    public async Task A_job_that_waits_for_a_rate_limit_releases_its_concurrency_key()
    {
        await using var cluster = Start();
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByNumber(1));
        await cluster.Client.EnqueueAsync<Sms>(s => s.ByNumber(1), new() { ConcurrencyKey = "account" });
        await cluster.AdvanceExactlyAsync(FromSeconds(5));

        await cluster.Client.EnqueueAsync<Sms>(s => s.Free("other"), new() { ConcurrencyKey = "account" });
        await cluster.AdvanceExactlyAsync(FromSeconds(1));

        Assert.Equal(["1", "other"], SentBy(cluster));
    }

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task A_new_tenant_takes_its_turn_beside_an_old_backlog(int nodes)
    {
        await using var cluster = Start(nodes);
        await EnqueueManyAsync(cluster, 300, static batch => batch.Enqueue<Sms>(s => s.Index("big")));
        await cluster.AdvanceExactlyAsync(FromMinutes(2));

        await cluster.Client.EnqueueAsync<Sms>(s => s.Index("small"));
        await cluster.AdvanceExactlyAsync(FromSeconds(4));

        Assert.Contains("small", SentBy(cluster));
    }

    private static async Task EnqueueManyAsync(SwimTestCluster cluster, int count, Action<SwimBatch> enqueue)
    {
        foreach (var chunk in Enumerable.Range(0, count).Chunk(1_000))
        {
            var batch = cluster.Client.NewBatch();
            foreach (var _ in chunk) enqueue(batch);
            await batch.SubmitAsync();
        }
    }

    private static List<string> SentBy(SwimTestCluster cluster) => [.. cluster.Services.GetRequiredService<Sent>()];

    private static SwimTestCluster Start(int nodes = 1) =>
        new(new SwimTestOptions { Nodes = nodes, AutoAdvance = false }, static swim =>
        {
            swim.AddTasks<Sms>().AddTasks<Customers>().AddWorkflows<Campaign>();
            swim.Services.AddSingleton<Sent>();
        });

    public sealed record Note(string Tenant, int Page);

    public sealed class Sent : System.Collections.Concurrent.ConcurrentQueue<string>;

    public sealed class Sms(Sent sent)
    {
        [SwimTask("sms:send", Rate = "10/min")]
        public void Send(string text) => sent.Enqueue(text);

        [SwimTask("sms:free")]
        public void Free(string text) => sent.Enqueue(text);

        [SwimTask("sms:number", Aliases = ["sms:old-number"], Rate = "1/h", RateBy = nameof(number))]
        public void ByNumber(int number) => sent.Enqueue($"{number}");

        [SwimTask("sms:member", Rate = "1/h", RateBy = nameof(Note.Tenant))]
        public void ByMember(Note note) => sent.Enqueue($"{note.Tenant} {note.Page}");

        [SwimTask("sms:header", Rate = "1/h", RateBy = "header:tenant")]
        public void ByHeader(string text) => sent.Enqueue(text);

        [SwimTask("sms:sync", Concurrency = 4, Rate = "10/min", RateBy = nameof(tenant))]
        public void Sync(string tenant) => sent.Enqueue(tenant);

        [SwimTask("sms:index", Rate = "1/s", FairnessBy = nameof(tenant))]
        public void Index(string tenant) => sent.Enqueue(tenant);
    }

    public sealed class Customers(Sent sent) : ICustomers
    {
#pragma warning disable CA1725 // The test needs a parameter whose name differs from the interface's.
        public void Notify(string id) => sent.Enqueue(id);
#pragma warning restore CA1725
    }

    public sealed class Campaign(WorkflowContext wf)
    {
        [SwimWorkflow("campaign")]
        public Task RunAsync(bool hasOwnLimit) => hasOwnLimit
            ? wf.CallAsync((Sms s) => s.Free("step"), new StepOptions { Rate = (2, FromHours(1)) })
            : wf.CallAsync((IEarlier s) => s.SendSlowly("a"));

        [SwimWorkflow("campaign-by-name")]
        public Task CallByNameAsync() => Task.WhenAll(Enumerable.Range(0, 3).Select(_ => wf.CallAsync("sms:number", new { number = 7 })));
    }
}
