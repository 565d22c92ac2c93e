using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers.Lookup;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Handlers;

/// <summary>The method that a lambda would call is the one that runs. Each case is tried as a job and as a step.</summary>
[SuppressMessage("Performance", "CA1822", Justification = "Calls on objects are what is tested.")]
public sealed class LookupTests : IDisposable
{
    private readonly KeptLines _log = new();

    private interface IExport
    {
        [SwimTask("export:run")]
        string Run(string? table);

        [SwimTask("export:describe")]
        string Describe() => $"default of {GetType().Name}";
    }

    private interface IArchive : IExport;

    private interface IPlain
    {
        string Run();
    }

    private interface ISource<out T>
    {
        T Read();
    }

    private interface IMove
    {
        [SwimTask("bank:move")]
        string Move(string from, string to);

        [SwimTask("bank:close", Timeout = "5s")]
        string Close(string? branch);

        [SwimTask("bank:fail")]
        void Fail();

        [SwimTask("bank:audit")]
        void Audit();
    }

    private IEnumerable<string> Warnings => _log.All.Where(static line => line.Event is >= 2321 and <= 2328)
        .Select(static line => line.Text);

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task An_interface_runs_its_service_with_the_decorator()
    {
        await using var cluster = Start(static swim => swim.AddTasks<IExport>().Services.AddScoped<IExport>(_ => new Timed(new Csv())));

        await AssertRunsAsync<IExport>(cluster, "timed csv a", e => e.Run("a"));
        await AssertRefusedAsync<Timed>(cluster, "Write the lambda for IExport", e => e.Run("a"));
        await AssertRefusedAsync<Csv>(cluster, "Write the lambda for IExport", e => e.Run("a"));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task An_interface_has_the_handlers_that_it_inherits()
    {
        await using var cluster = Start(static swim => swim.AddTasks<IArchive>().Services.AddScoped<IArchive, Zip>());

        await AssertRunsAsync<IArchive>(cluster, "zip a", e => e.Run("a"));
        await AssertRunsAsync<IExport>(cluster, "default of Zip", e => e.Describe());
        await AssertRunsAsync<Zip>(cluster, "zip a", e => ((IExport)e).Run("a"));
    }

    [Fact]
    public async Task An_inherited_name_yields_to_the_interface_that_has_it()
    {
        await using var cluster = Start(static swim => swim.AddTasks<IExport>().AddTasks<Both>().Services.AddScoped<IExport, Csv>());

        await AssertRunsAsync<IExport>(cluster, "csv a", e => e.Run("a"));
        await AssertRunsAsync<Both>(cluster, "own", e => e.Own());
    }

    [Fact]
    public async Task A_class_with_marks_of_its_own_takes_no_work_of_its_interfaces()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Both>().AddTasks<Renamed>().AddTask("export:run", () => "lambda"));

        await AssertRunsAsync<IExport>(cluster, "lambda", e => e.Run("a"));
        await AssertRefusedAsync<Both>(cluster, "Write the lambda for IExport", e => e.Run("a"));
        Assert.Contains(Warnings, static text => text.Contains("'export:describe' is not served here", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_service_with_another_name_than_its_interface_runs_if_nothing_else_has_that_name()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Renamed>().Services.AddScoped<IExport, Renamed>());

        await AssertRunsAsync<IExport>(cluster, "renamed a", e => e.Run("a"));
    }

    [Fact]
    public async Task A_key_survives_the_move_to_a_suffix()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Logs>().AddTasks<Logs>("logs"));
        var old = await cluster.Client.SubmitAsync(
            new() { Document = "{ name: 'sweep:run', tasks: [{ id: t, tool: 'sweep:run' }] }", IdempotencyKey = "k" });

        Assert.Equal(old.WorkflowId, (await cluster.Client.EnqueueAsync<Logs>(e => e.Run(), new() { Key = "k" })).Id);
        Assert.Equal("sweep:run-logs", (await (await cluster.Client.EnqueueAsync<Logs>(e => e.Run())).StatusAsync()).Name);
    }

    [Fact]
    public async Task The_mark_may_be_on_either_side_of_an_interface()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Csv>().AddTasks<Marked>().Services
            .AddScoped<IPlain>(static all => all.GetRequiredService<Marked>()));

        await AssertRunsAsync<IExport>(cluster, "csv a", e => e.Run("a"));
        await AssertRunsAsync<Csv>(cluster, "csv a", e => e.Run("a"));
        await AssertRunsAsync<IPlain>(cluster, "marked", e => e.Run());
        Assert.Equal("read", await (await cluster.Client.EnqueueAsync<ISource<object>>(e => e.Read())).ResultAsync<string>());
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_decorator_is_not_passed_by()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Csv>().Services.AddScoped<IExport>(_ => new Timed(new Csv())));

        Assert.Contains(Warnings, static text => text.Contains("the service IExport is a Timed", StringComparison.Ordinal));
        await AssertRefusedAsync<IExport>(cluster, "To run it in Timed, mark the method in IExport and call AddTasks", e => e.Run("a"));
        await AssertRefusedAsync<IPlain>(cluster, "Mark the method in IPlain itself", e => e.Run());
    }

    [Fact]
    public async Task A_sibling_never_runs_in_the_place_of_a_class()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Logs>().AddTasks<Sync<int>>());

        await AssertRunsAsync<Logs>(cluster, "Logs", e => e.Run());
        await AssertRunsAsync<Sweep>(cluster, "Logs", e => e.Run());
        await AssertRefusedAsync<Carts>(cluster, "AddTasks<Carts>(\"suffix\")", e => e.Run());
        await AssertRefusedAsync<Sweep>(cluster, "AddTasks<Carts>(\"suffix\")", e => ((Carts)e).Run());
        await AssertRefusedAsync<Sync<long>>(cluster, "with Sync<Int32>.Run", e => e.Run());
        await AssertRefusedAsync<Sync<int>>(cluster, "Sync<Int64>.Count is not registered", _ => Sync<long>.Count());
    }

    [Fact]
    public async Task Classes_that_share_a_handler_get_names_of_their_own()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Logs>("logs").AddTasks<Carts>("carts")
            .AddTasks<Sync<int>>().AddTasks<Sync<long>>("long").AddTasks<Csv>("csv").AddTasks<Zip>("zip")
            .Services.AddScoped<IExport, Zip>());

        await AssertRunsAsync<Logs>(cluster, "Logs", e => e.Run());
        await AssertRunsAsync<Carts>(cluster, "all carts", e => e.Run());
        await AssertRunsAsync<Sync<int>>(cluster, "Int32", e => e.Run());
        await AssertRunsAsync<Sync<long>>(cluster, "Int64", e => e.Run());
        await AssertRunsAsync<IExport>(cluster, "zip a", e => e.Run("a"));
        await AssertRefusedAsync<Sweep>(cluster, "could be Logs.Run ('sweep:run-logs') or Carts.Run", e => e.Run());
        var refusal = Assert.Throws<InvalidOperationException>(() => Start(static swim => swim.AddTasks<Logs>().AddTasks<Carts>()));
        Assert.Contains("as in AddTasks<Carts>(\"suffix\")", refusal.Message);
    }

    [Fact]
    public async Task Schedules_batches_undos_and_returned_flows_use_the_same_names()
    {
        var step = Flow.Step((Carts carts, string _) => carts.Run());
        await using var cluster = Start(swim => swim.AddTasks<Logs>().AddTasks<Carts>("carts")
            .AddSchedule<Carts>("job", "30 0 * * *", e => e.Run()).AddSchedule("flow", "30 0 * * *", step, "")
            .AddTask("a:decide", () => TaskResult.Workflow(step, "")));
        var batch = cluster.Client.NewBatch();

        batch.Enqueue<Carts>(e => e.Run());
        batch.Enqueue(step.Undo(step), "");
        var saga = (await batch.SubmitAsync())[1].Workflow!;
        await cluster.Client.StartAsync("{ tasks: [{ id: t, tool: 'a:decide' }], output: '$OUTPUT[t]' }");
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        var runs = (await cluster.Client.ListAsync(new())).Workflows;
        Assert.Equal(5, runs.Count);
        foreach (var run in runs) Assert.Equal("all carts", await cluster.Client.Workflow(run.WorkflowId).ResultAsync<string>());
        Assert.DoesNotContain("\"sweep:run\"", (await cluster.Client.GetInputAsync(new() { WorkflowId = saga.Id })).DocumentJson);
    }

    [Fact]
    public async Task Overloads_overrides_and_hidden_methods_are_told_apart()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Derived>().AddTasks<Logs>());

        await AssertRunsAsync<Derived>(cluster, "int 1", e => e.Put(1));
        await AssertRunsAsync<Derived>(cluster, "text 1", e => e.Put("1"));
        await AssertRunsAsync<Derived>(cluster, "new", e => e.Hidden());
        await AssertRunsAsync<Base>(cluster, "old", e => e.Hidden());
        await AssertRunsAsync<Derived>(cluster, "narrow", e => e.Wide());
        await AssertRunsAsync<Derived>(cluster, "derived", e => e.Run());
        Assert.Equal("sweep:run", StepOf<Derived>(e => e.Run()).Tool);
        await AssertRunsAsync<Derived>(cluster, "renamed x", e => e.Named("x"));
        await AssertRunsAsync<Base>(cluster, "renamed x", e => e.Named("x"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_settings_and_parameters_of_the_class_count(bool addsClass)
    {
        await using var cluster = Start(
            swim => (addsClass ? swim.AddTasks<Bank>() : swim.AddTasks<IMove>()).Services.AddScoped<IMove, Bank>());

        await AssertRunsAsync<IMove>(cluster, "first a, second b", e => e.Move("a", "b"));
        await AssertRunsAsync<IMove>(cluster, "closed north", e => e.Close("north"));
        var stored = await cluster.Client.StartAsync(
            "{ tasks: [{ id: t, tool: 'bank:close', arguments: { branch: south } }], output: '$OUTPUT[t]' }");
        var job = await cluster.Client.EnqueueAsync<IMove>(e => e.Fail());

        Assert.Equal("closed south", await stored.ResultAsync<string>());
        Assert.Equal(2, (await Assert.ThrowsAsync<WorkflowFailedException>(() => job.ResultAsync())).Attempt);
        Assert.Equal("5s", cluster.Services.GetRequiredService<Client.Handlers.HandlerTable>()["bank:close"].Settings.Timeout);
        Assert.Contains(Warnings, static text => text.Contains("Bank.Audit sets NeedsMajority", StringComparison.Ordinal));
        Assert.DoesNotContain(Warnings, static text => text.Contains("Bank.Fail", StringComparison.Ordinal));
    }

    [Fact]
    public void Parameters_that_are_swapped_between_a_class_and_its_interface_are_rejected()
    {
        var error = Assert.Throws<InvalidOperationException>(() => Start(static swim => swim.AddTasks<SwappedBank>()));

        Assert.Contains("SwappedBank.Move and IMove.Move have the parameter 'from' in different positions", error.Message);
    }

    [Fact]
    public async Task A_fake_with_a_mark_of_its_own_runs_with_a_warning()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Fake>());

        await AssertRunsAsync<Marked>(cluster, "fake", e => e.Run());
        Assert.Contains("Marked.Run would run in Fake", Assert.Single(Warnings));
    }

    [Fact]
    public void A_client_repeats_the_registrations_of_its_workers_or_is_warned()
    {
        using var services = new ServiceCollection().AddLogging(logs => logs.AddProvider(_log))
            .AddRemoteTasks<Carts>("carts").AddRemoteTasks<Marked>().BuildServiceProvider();
        var lookup = HandlerLookup.Of(services);

        Assert.Equal(("sweep:run-carts", "marked:run"), (NameOf<Carts>(e => e.Run()), NameOf<IPlain>(e => e.Run())));
        Assert.Equal("export:run", NameOf<IExport>(e => e.Run("a")));
        Assert.Throws<ArgumentException>(() => NameOf<Logs>(e => e.Run()));
        Assert.Empty(Warnings);
        Assert.Equal("sync:run", NameOf<Sync<int>>(e => e.Run()));
        Assert.Contains("AddRemoteTasks<Sync<Int32>>()", Assert.Single(Warnings));

        string NameOf<T>(Expression<Action<T>> call) => lookup.Find(JobCall.Read(call).Target).Task.Name;
    }

    private static FlowStep<int, string> StepOf<T>(Expression<Func<T, string>> call) =>
        Flow.Step(Expression.Lambda<Func<T, int, string>>(call.Body, call.Parameters[0], Expression.Parameter(typeof(int))));

    private static async Task AssertRunsAsync<T>(SwimTestCluster cluster, string expected, Expression<Func<T, string>> call)
    {
        Assert.Equal(expected, await (await cluster.Client.EnqueueAsync(call)).ResultAsync());
        Assert.Equal(expected, await cluster.Client.RunAsync(StepOf(call), 0));
    }

    private static async Task AssertRefusedAsync<T>(SwimTestCluster cluster, string words, Expression<Func<T, string>> call)
    {
        Assert.Contains(words, (await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.EnqueueAsync(call))).Message);
        Assert.Contains(words, (await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.StartAsync(StepOf(call), 0))).Message);
    }

    private SwimTestCluster Start(Action<SwimBuilder> add) => new(swim =>
    {
        swim.Services.AddSingleton<ILoggerProvider>(_log);
        add(swim);
    });

    private class Csv : IExport
    {
        public string Run(string? table) => $"csv {table}";
    }

    private sealed class Both : Csv
    {
        [SwimTask("export:own")]
        public string Own() => "own";
    }

    private sealed class Renamed : IExport
    {
        [SwimTask("renamed:run")]
        public string Run(string? table) => $"renamed {table}";
    }

    private sealed class Zip : IArchive
    {
        string IExport.Run(string? table) => $"zip {table}";
    }

    private sealed class Timed(IExport inner) : IExport
    {
        public string Run(string? table) => $"timed {inner.Run(table)}";
    }

    private sealed class Marked : IPlain, ISource<string>
    {
        [SwimTask("marked:run")]
        public string Run() => "marked";

        [SwimTask("marked:read")]
        public string Read() => "read";
    }

    private sealed class Fake
    {
        [SwimTask("marked:run")]
        public string Run() => "fake";
    }

    private abstract class Sweep
    {
        [SwimTask("sweep:run")]
        public virtual string Run() => GetType().Name;
    }

    private sealed class Logs : Sweep;

    private sealed class Carts : Sweep
    {
        public override string Run() => "all carts";
    }

    private sealed class Sync<T>
    {
        [SwimTask("sync:count")]
        public static string Count() => typeof(T).Name;

        [SwimTask("sync:run")]
        public string Run() => typeof(T).Name;
    }

    private abstract class Base : Sweep
    {
        [SwimTask("base:hidden")]
        public string Hidden() => "old";

        [SwimTask("base:wide")]
        public abstract object Wide();

        [SwimTask("base:named")]
        public abstract string Named(string? first);
    }

    private sealed class Derived : Base
    {
        [SwimTask("derived:int")]
        public string Put(int value) => $"int {value}";

        [SwimTask("derived:text")]
        public string Put(string value) => $"text {value}";

        [SwimTask("derived:hidden")]
        public new string Hidden() => "new";

        public override string Wide() => "narrow";

        [SwimTask("derived:run")]
        public override string Run() => "derived";

        [SwimTask("base:named", Attempts = 2)]
        public override string Named(string? second) => $"renamed {second}";
    }

    private sealed class SwappedBank : IMove
    {
        public string Move(string to, string from) => $"{from} to {to}";

        public string Close(string? branch) => $"closed {branch}";

        public void Fail() => throw new IOException("The bank is away.");

        public void Audit()
        {
        }
    }

    private sealed class Bank : IMove
    {
        [SwimTask("bank:move")]
        public string Move(string source, string target) => $"first {source}, second {target}";

        [SwimTask("bank:close")]
        public string Close(string? name) => $"closed {name}";

        [SwimTask("bank:fail", Attempts = 2)]
        public void Fail() => throw new IOException("The bank is away.");

        [SwimTask("bank:audit", NeedsMajority = true)]
        public void Audit()
        {
        }
    }
}
