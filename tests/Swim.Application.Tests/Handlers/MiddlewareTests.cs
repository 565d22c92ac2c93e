using System.Globalization;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Handlers;

public sealed class MiddlewareTests
{
    private static readonly AsyncLocal<string?> Ambient = new();
    private static readonly JobOptions Once = new() { Attempts = 1 };

    public interface IGreeter
    {
        [SwimTask("tenant:greet")]
        string Greet();
    }

    [Fact]
    public async Task It_runs_in_order_around_jobs_lambdas_steps_and_undos()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim
            .Use(Noting("a")).Use(Noting("b")).AddTask("mail:lambda", static (TaskContext task) => JournalOf(task).Add("lambda")));
        var saga = Flow.Step((Mailer m, int order) => m.Send(order)).Undo(Flow.Step((Mailer m, Receipt sent) => m.Send(0, sent.Locale)))
            .Then(Flow.Step((Mailer m, Receipt _) => m.Once()));

        await (await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1))).ResultAsync();
        await (await cluster.Client.StartAsync("tasks: [{ id: a, tool: 'mail:lambda' }]")).ResultAsync();
        await cluster.Client.StartAsync(saga, 2);
        await cluster.SettleAsync();

        string[] handlers = ["send 1 en", "lambda", "send 2 en", "bounce", "send 0 en"];
        Assert.Equal(handlers.SelectMany(static line => new[] { "a", "b", line, "/b", "/a" }), journal.Lines);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task It_fills_the_scope_before_the_class_is_created_and_the_start_only_warns(bool isAddedAsInterface)
    {
        using var log = new KeptLines();
        Assert.Contains("cannot be created: No tenant", Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(Add)).Message);
        await using var cluster = new SwimTestCluster(swim => Add(swim.Use(static (task, next) =>
        {
            task.Services.GetRequiredService<Tenant>().Id = "acme";
            return next();
        })));

        Assert.Equal("acme", await (await cluster.Client.EnqueueAsync((IGreeter g) => g.Greet())).ResultAsync());
        Assert.Contains("middleware must supply", Assert.Single(log.All, static line => line.Event == 2328).Text);

        void Add(SwimBuilder swim) => (isAddedAsInterface ? swim.AddTasks<IGreeter>() : swim.AddTasks<Greeter>()).Services
            .AddScoped<Tenant>().AddScoped<IGreeter, Greeter>().AddLogging(logging => logging.AddProvider(log));
    }

    [Fact]
    public async Task Ambient_values_reach_the_handler_and_its_iterator_but_not_the_next_attempt()
    {
        var comma = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        comma.NumberFormat.NumberDecimalSeparator = "#";
        var attempts = 0;
        await using var cluster = new SwimTestCluster(swim => swim.AddTasks<Readers>().Use((_, next) =>
        {
            if (attempts++ % 2 == 0) (Ambient.Value, CultureInfo.CurrentCulture) = ("acme", comma);
            return next();
        }));

        foreach (var tool in new[] { "read:blocking", "read:later", "read:lazily" })
        {
            Assert.Equal(["acme 1#5"], await ReadAsync(tool));
            Assert.Equal([Readers.Read()], await ReadAsync(tool));
        }

        async Task<string[]> ReadAsync(string tool) =>
            (await (await cluster.Client.StartAsync($"{{ tasks: [{{ id: a, tool: '{tool}' }}], output: '$OUTPUT[a]' }}"))
                .ResultAsync<string[]>())!;
    }

    [Theory]
    [InlineData("throws before", "IOException", 0)]
    [InlineData("throws after", "IOException", 2)]
    [InlineData("refuses", "NO_TENANT", 0)]
    [InlineData("skips", "HANDLER_NOT_CALLED", 0)]
    [InlineData("calls twice", "InvalidOperationException", 2)]
    public async Task It_fails_the_attempt_if_it(string does, string code, int runs)
    {
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.Use(async (_, next) =>
        {
            if (does is "throws after" or "calls twice") await next();
            if (does is "calls twice") await next();
            if (does is "refuses") throw new TaskFailedException("NO_TENANT", "It is gone.") { Retryable = false };
            if (does is not "skips") throw new IOException("The store is away.");
        }));

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Attempts = 2 });

        Assert.Equal((code, runs), ((await job.EndAsync()).Tasks[0].Error.Code, journal.Lines.Count));
    }

    [Fact]
    public async Task The_outcome_of_the_handler_stands_if_it_is_not_awaited()
    {
        Func<Task>? kept = null;
        await using var cluster = Clusters.Mailing(out _, swim => swim.Use((task, next) =>
        {
            kept = next;
            _ = next();
            return Task.CompletedTask;
        }));

        Assert.Equal(new Receipt(1, "en"), await (await cluster.Client.EnqueueAsync((Mailer m) => m.Send(1))).ResultAsync());
        var failed = await (await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), Once)).EndAsync();

        Assert.Equal("IOException", failed.Tasks[0].Error.Code);
        await Assert.ThrowsAsync<InvalidOperationException>(kept!);
    }

    private static Journal JournalOf(TaskContext task) => task.Services.GetRequiredService<Journal>();

    private static Func<TaskContext, Func<Task>, Task> Noting(string name) => async (task, next) =>
    {
        JournalOf(task).Add(name);
        try
        {
            await next();
        }
        finally
        {
            JournalOf(task).Add($"/{name}");
        }
    };

    private sealed class Tenant
    {
        public string? Id { get; set; }
    }

    private sealed class Greeter(Tenant tenant) : IGreeter
    {
        private readonly string _id = tenant.Id ?? throw new InvalidOperationException("No tenant is set.");

        public string Greet() => _id;
    }

    private sealed class Readers
    {
        public static string Read() => string.Create(CultureInfo.CurrentCulture, $"{Ambient.Value} {1.5}");

        [SwimTask("read:blocking")]
        public static string[] Blocking() => [Read()];

        [SwimTask("read:later")]
        public static async Task<string[]> Later()
        {
            await Task.Yield();
            return [Read()];
        }

        [SwimTask("read:lazily")]
        public static IEnumerable<string> Lazily()
        {
            yield return Read();
        }
    }
}
