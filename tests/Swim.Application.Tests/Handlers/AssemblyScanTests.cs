using Swim.Client.Handlers;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

public sealed class AssemblyScanTests
{
    public interface IGreeter
    {
        [SwimTask("scan:greet")]
        string Greet();
    }

    [Fact]
    public async Task Classes_static_classes_and_workflow_methods_are_found_once()
    {
        Type[] types = [typeof(Clock), typeof(Purge), typeof(Drafts), typeof(Open<>), typeof(Nightly), typeof(IGreeter), typeof(Letter)];
        await using var cluster = new SwimTestCluster(swim => Scan(Scan(swim, types), types));

        var run = await cluster.Client.EnqueueAsync<Nightly>(n => n.RunAsync());

        Assert.Equal(WorkflowState.Succeeded, (await run.EndAsync()).State);
        Assert.Equal(["scan:purge", "scan:tick", "workflows:nightly"], cluster.Services.GetRequiredService<HandlerTable>().Names);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_registered_interface_keeps_its_factory_and_decorator(bool isAlsoAdded)
    {
        await using var cluster = new SwimTestCluster(swim =>
        {
            Scan(swim, typeof(Greeter), typeof(Shouter)).Services.AddScoped<IGreeter>(static _ => new Shouter(new Greeter("hi")));
            if (isAlsoAdded) swim.AddTasks<IGreeter>();
        });

        var job = await cluster.Client.EnqueueAsync<IGreeter>(g => g.Greet());

        Assert.Equal("\"hi!\"", (await TestApp.EndOfAsync(job)).OutputJson);
    }

    [Fact]
    public void A_class_that_only_a_factory_can_create_passes_the_validation_of_the_container()
    {
        var services = new ServiceCollection();
        new Client.Handlers.Lookup.AssemblyScan(typeof(Greeter).Assembly, static type => type == typeof(Greeter)).AddTo(services);

        Assert.Null(Record.Exception(() => services.BuildServiceProvider(new ServiceProviderOptions { ValidateOnBuild = true }).Dispose()));
    }

    [Fact]
    public async Task A_shared_name_fails_at_startup_until_a_class_gets_a_suffix()
    {
        Type[] types = [typeof(Drafts), typeof(Trash)];
        var error = Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(swim => Scan(swim, types)));
        await using var cluster = new SwimTestCluster(swim => Scan(swim, types).AddTasks<Trash>("trash"));

        Assert.Contains("handle 'scan:purge'", error.Message);
        Assert.Equal(["scan:purge", "scan:purge-trash"], cluster.Services.GetRequiredService<HandlerTable>().Names);
    }

    [Fact]
    public void An_assembly_without_handlers_is_rejected() => Assert.Contains(
        "No class in Swim.Client has",
        Assert.Throws<ArgumentException>(
            static () => new ServiceCollection().AddSwimWorker().AddTasksFromAssembly(typeof(SwimClient).Assembly)).Message);

    [Theory]
    [InlineData("scan:greet", typeof(Greeter), nameof(Greeter.Greet))]
    [InlineData("scan:purge", typeof(Drafts), nameof(Drafts.Run))]
    [InlineData("scan:tick", typeof(Clock), nameof(Clock.Tick))]
    [InlineData("scan:lambda", null, "")]
    public async Task Middleware_sees_the_class_and_method_that_run(string handler, Type? type, string method)
    {
        TaskContext? seen = null;
        await using var cluster = new SwimTestCluster(swim =>
        {
            Scan(swim, typeof(Greeter), typeof(Drafts), typeof(Clock)).Services.AddSingleton<IGreeter>(new Greeter("hi"));
            swim.AddTask("scan:lambda", static () => 1).Use((task, next) =>
            {
                seen = task;
                return next();
            });
        });

        await (await cluster.Client.StartAsync(TestApp.One(handler))).EndAsync();

        Assert.Equal((type, type?.GetMethod(method)), (seen!.HandlerType, seen.HandlerMethod));
    }

    private static SwimBuilder Scan(SwimBuilder swim, params Type[] types) =>
        swim.AddTasksFromAssembly(typeof(AssemblyScanTests).Assembly, type => types.Contains(type));

    public sealed class Greeter(string word) : IGreeter
    {
        public string Greet() => word;
    }

    public sealed class Shouter(IGreeter inner) : IGreeter
    {
        public string Greet() => $"{inner.Greet()}!";
    }

    public abstract class Purge
    {
        [SwimTask("scan:purge")]
        public string Run() => GetType().Name;
    }

    public sealed class Drafts : Purge;

    public sealed class Trash : Purge;

    public sealed class Open<T> : Purge;

    public sealed class Nightly(WorkflowContext wf)
    {
        [SwimWorkflow("nightly")]
        public async Task RunAsync() => await wf.CallAsync((Drafts d) => d.Run());
    }

    private static class Clock
    {
        [SwimTask("scan:tick")]
        public static int Tick() => 1;
    }
}
