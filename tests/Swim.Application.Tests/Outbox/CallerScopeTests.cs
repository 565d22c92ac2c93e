using Microsoft.EntityFrameworkCore;
using Swim.Application.Tests.Jobs;
using Swim.Client.Workflows;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>A job that runs as one tenant opens a scope for each of two others, and enqueues work there.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class CallerScopeTests(Databases databases)
{
    private static readonly string[] TenantIds = ["north", "south"];

    private string _connection = "";

    [Theory]
    [InlineData("jobs", "scoped"), InlineData("context", "scoped"), InlineData("context", "pool"), InlineData("context", "late pool")]
    [InlineData("context", "factory"), InlineData("context", "pooled factory"), InlineData("context", "lambda")]
    [InlineData("factory", "scoped factory"), InlineData("headers", "scoped")]
    [Trait("Speed", "Long")]
    public async Task A_known_scope_is_used(string way, string registration) =>
        Assert.Equal(TenantIds, await RunAsync(way, registration, isExplicit: false));

    [Theory]
    [InlineData("client", "scoped"), InlineData("batch", "scoped"), InlineData("flow", "scoped"), InlineData("method", "scoped")]
    [InlineData("document", "scoped"), InlineData("factory", "factory"), InlineData("factory", "pooled factory")]
    [InlineData("new", "scoped"), InlineData("context", "late factory")]
    [Trait("Speed", "Long")]
    public async Task An_unknown_scope_must_be_passed(string way, string registration)
    {
        Assert.Equal(TenantIds, await RunAsync(way, registration, isExplicit: true));
        Assert.Equal(["rejected", "rejected"], await RunAsync(way, registration, isExplicit: false));
    }

    [Theory]
    [InlineData("pool", null), InlineData("pool", "0"), InlineData("pool", "throw"), InlineData("lambda", null)]
    [InlineData("scoped", null)]
    public async Task An_inner_scope_without_a_tenant_is_rejected(string registration, string? ifUnset)
    {
        _connection = await databases.NewAsync(Databases.Sqlite);
        await using var cluster = Clusters.Mailing(out var journal, swim => Register(
            swim.AddTenants().OnEnqueue(Complete).AddTasks<Runner>().Services
                .AddSingleton<Func<IServiceProvider, Task>>(EnqueueWithoutSouthAsync),
            registration));
        await using var scope = cluster.Services.ScopeOf("admin");

        await scope.ServiceProvider.GetRequiredService<ISwimJobs>().EnqueueAsync<Runner>(r => r.RunAsync(false));
        await cluster.SettleAsync();

        Assert.Equal(["north", "rejected"], TenantsIn(journal));

        void Complete(EnqueuedJob job, IServiceProvider services)
        {
            job.Headers["call"] = Guid.NewGuid().ToString();
            job.Headers["tenant"] ??= ifUnset == "throw" ? throw new InvalidOperationException("No tenant.") : ifUnset;
        }

        Task EnqueueWithoutSouthAsync(IServiceProvider services)
        {
            if (services.GetRequiredService<Tenant>() is { Id: "south" } tenant) tenant.Id = null;
            return EnqueueAsync("context", services);
        }
    }

    [Fact]
    public async Task A_document_gets_the_headers_of_the_job_that_starts_it()
    {
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.AddTenants().Use(async (task, next) =>
        {
            if (task.HandlerName == "mail:once") await EnqueueAsync("document", task.Services);
            await next();
        }));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), For("north"));
        await cluster.SettleAsync();

        Assert.Contains("mail:send for north", journal.Attempts());
    }

    [Fact]
    public async Task A_pooled_context_forgets_the_scope_of_its_previous_user()
    {
        _connection = await databases.NewAsync(Databases.Sqlite);
        await using var cluster = Clusters.Mailing(out var journal, swim => Register(swim.AddTenants().Services, "pooled factory"));
        await using (var scope = cluster.Services.ScopeOf("north")) scope.ServiceProvider.GetRequiredService<ShopDb>();

        await EnqueueAsync("factory", cluster.Services);
        await cluster.SettleAsync();

        Assert.Equal(["mail:send for nobody"], journal.Attempts());
    }

    private static Task<int> SaveAsync(ShopDb db)
    {
        db.Enqueue<Mailer>(m => m.Send(7));
        return db.SaveChangesAsync();
    }

    private static IEnumerable<string> TenantsIn(Journal journal) =>
        journal.Attempts().Skip(1).Select(static line => line.Split(' ')[^1]).Order();

    private static JobOptions For(string tenant) => new() { Headers = new Dictionary<string, string> { ["tenant"] = tenant } };

    private async Task<IEnumerable<string>> RunAsync(string way, string registration, bool isExplicit)
    {
        _connection = await databases.NewAsync(Databases.Sqlite);
        await using var cluster = Clusters.Mailing(out var journal, swim => Register(
            swim.AddTenants().AddTasks<Runner>().AddWorkflows<Sending>().Services
                .AddSingleton<Func<IServiceProvider, Task>>(services => EnqueueAsync(way, services)),
            registration));
        await cluster.Client.EnqueueAsync<Runner>(r => r.RunAsync(isExplicit), For("admin"));
        await cluster.SettleAsync();
        return TenantsIn(journal);
    }

    private async Task EnqueueAsync(string way, IServiceProvider services)
    {
        var client = services.GetRequiredService<SwimClient>();
        var batch = client.NewBatch();
        if (way == "batch") batch.Enqueue<Mailer>(m => m.Send(7));
        await using var own = way == "factory"
            ? await services.GetRequiredService<IDbContextFactory<ShopDb>>().CreateDbContextAsync()
            : ShopDb.Open(_connection);
        Task call = way switch
        {
            "jobs" => services.GetRequiredService<ISwimJobs>().EnqueueAsync<Mailer>(m => m.Send(7)),
            "client" => client.EnqueueAsync<Mailer>(m => m.Send(7)),
            "headers" => client.EnqueueAsync<Mailer>(m => m.Send(7), For(services.GetRequiredService<Tenant>().Id!)),
            "batch" => batch.SubmitAsync(),
            "flow" => client.StartAsync(Flow.Step((Mailer m, int order) => m.Send(order, "en", default)), 7),
            "method" => client.EnqueueAsync<Sending>(s => s.RunAsync()),
            "document" => client.StartAsync("""tasks: [{ id: a, tool: "mail:send", arguments: { orderId: 7 } }]"""),
            "context" => SaveAsync(services.GetRequiredService<ShopDb>()),
            _ => SaveAsync(own),
        };
        await call;
    }

    private IServiceCollection Register(IServiceCollection services, string registration) => (registration switch
    {
        "pool" => services.AddDbContextPool<ShopDb>(Connect),
        "late pool" => services.AddOutbox<ShopDb>().AddDbContextPool<ShopDb>(Connect),
        "factory" => services.AddDbContextFactory<ShopDb>(Connect),
        "late factory" => services.AddOutbox<ShopDb>().AddDbContextFactory<ShopDb>(Connect),
        "scoped factory" => services.AddDbContextFactory<ShopDb>(Connect, ServiceLifetime.Scoped),
        "pooled factory" => services.AddPooledDbContextFactory<ShopDb>(Connect),
        "lambda" => services.AddScoped(_ => ShopDb.Open(_connection)),
        _ => services.AddDbContext<ShopDb>(Connect),
    }).AddOutbox<ShopDb>();

    private void Connect(DbContextOptionsBuilder options) => ShopDb.Connect(options, _connection);

    public sealed class Runner(IServiceProvider services, Func<IServiceProvider, Task> enqueue, Journal journal)
    {
        [SwimTask("tenants:all")]
        public async Task RunAsync(bool isExplicit)
        {
            foreach (var tenant in TenantIds)
            {
                await using var scope = services.ScopeOf(tenant);
                try
                {
                    using (isExplicit ? EnqueueScope.Begin(scope.ServiceProvider) : null) await enqueue(scope.ServiceProvider);
                }
                catch (InvalidOperationException error) when (error.Message.Contains("EnqueueScope.Begin"))
                {
                    journal.Add($"the call for {tenant} was rejected");
                }
            }
        }
    }

    public sealed class Sending(WorkflowContext workflow)
    {
        [SwimWorkflow("sending")]
        public async Task RunAsync() => await workflow.CallAsync((Mailer m) => m.Send(7));
    }
}
