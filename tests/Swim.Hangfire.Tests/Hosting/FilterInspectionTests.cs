using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.Server;
using Swim.Client;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>What the startup check and the dry run say about an application's filters.</summary>
public sealed class FilterInspectionTests : IDisposable
{
    private const int WouldImport = 2202, Finished = 2204, Unverified = 2216, WouldNotStart = 2217, Keep = 2218;

    private readonly InMemoryStorage _old = MemoryStorage.Create();
    private readonly List<object> _globalFilters = [];
    private readonly SelectiveProvider _provider = new();

    public void Dispose()
    {
        _globalFilters.ForEach(GlobalJobFilters.Filters.Remove);
        JobFilterProviders.Providers.Remove(_provider);
        _old.Dispose();
    }

    [Fact]
    public async Task A_dry_run_names_unknown_filters_once_with_their_place()
    {
        AddGlobal(new AuditAttribute());
        JobFilterProviders.Providers.Add(_provider);

        await using var host = await StartAsync(hasStorage: true, static o => o.AllowType(typeof(Invoices)), DryRun);

        await Wait.UntilAsync(() => Logged(host, Unverified).Count >= 5);
        host.Get<FilterReport>().InspectApplication();
        string[] expected =
        [
            "AuditAttribute (a global filter)", "MutexAttribute (used by Invoices.Send)", "OnBaseClassAttribute (used by Documents)",
            "SelectiveProvider (a filter provider)", "ThrowingAttribute (used by Invoices.Print)",
        ];
        var named = Logged(host, Unverified).Select(static text => text[(text.IndexOf('+') + 1)..(text.IndexOf(')') + 1)]);
        Assert.Equal(expected, named.Order());
    }

    [Fact]
    public async Task A_dry_run_names_the_filters_that_a_provider_adds_to_stored_jobs()
    {
        new BackgroundJobClient(_old).Enqueue(() => Plain.Queued());
        new RecurringJobManager(_old).AddOrUpdate("report", () => Plain.Recurring(), Cron.Daily());
        JobFilterProviders.Providers.Add(_provider);

        await using var host = await StartAsync(hasStorage: true, static o => o.TrustFilter(nameof(SelectiveProvider)), DryRun);

        await Wait.UntilAsync(() => Logged(host, WouldImport).Count > 0);
        Assert.Collection(
            Logged(host, Unverified),
            static text => Assert.Contains("OnBaseClassAttribute (used by Plain.Recurring)", text),
            static text => Assert.Contains("MutexAttribute (used by Plain.Queued)", text));
        Assert.EndsWith($"{typeof(MutexAttribute)}, {typeof(OnBaseClassAttribute)}", Assert.Single(Logged(host, Keep)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_storage_can_be_removed_only_if_every_filter_is_trusted(bool isTrusted)
    {
        AddGlobal(new AuditAttribute());
        void Trust(HangfireJobsOptions options) => options.TrustFilter(isTrusted ? typeof(AuditAttribute).FullName! : "AnotherFilter");

        await using var host = await StartAsync(hasStorage: true, Trust, static swim => swim.ImportFromHangfire());

        await Wait.UntilAsync(() => Logged(host, Finished).Count > 0);
        Assert.Equal(isTrusted ? 0 : 1, Logged(host, Keep).Count);
    }

    [Theory, InlineData("Hangfire.Console"), InlineData("Hangfire.MaximumConcurrentExecutions")]
    public async Task An_extension_that_keeps_data_is_accepted_with_a_storage_that_must_stay(string extension)
    {
        AddGlobal(FilterFrom(extension));

        await using var host = await StartAsync(hasStorage: true, choose: static swim => swim.ImportFromHangfire());

        await Wait.UntilAsync(() => Logged(host, Finished).Count > 0);
        Assert.Contains(extension, Assert.Single(Logged(host, Keep)));
        Assert.Empty(Logged(host, Unverified));
    }

    [Fact]
    public async Task Without_a_storage_Console_stops_the_start()
    {
        AddGlobal(FilterFrom("Hangfire.Console"));
        var error = await Assert.ThrowsAnyAsync<NotSupportedException>(() => StartAsync(hasStorage: false));
        Assert.Contains("Hangfire.Console without a Hangfire storage", error.Message);
    }

    [Theory, InlineData("FaceIT.Hangfire.Tags", "Other"), InlineData("Fork", "Hangfire.Tags"), InlineData("Fork", "Hangfire.Tags.States")]
    public async Task Tags_stops_the_start_even_with_a_storage(string assembly, string space)
    {
        AddGlobal(FilterFrom(assembly, space));

        var error = await Assert.ThrowsAnyAsync<NotSupportedException>(() => StartAsync(hasStorage: true));
        await using var host = await StartAsync(hasStorage: true, choose: DryRun);

        Assert.Contains("Hangfire.Tags, which works only on jobs in Hangfire's own storage", error.Message);
        Assert.EndsWith(error.Message, Assert.Single(Logged(host, WouldNotStart)));
    }

    [Theory, InlineData("FaceIT.Hangfire.Tags", "Other"), InlineData("Fork", "Hangfire.Tags.States")]
    public async Task A_process_that_trusts_Tags_starts(string assembly, string space)
    {
        AddGlobal(FilterFrom(assembly, space));

        await using var host = await StartAsync(hasStorage: false, static o => o.TrustFilter("Hangfire.Tags"));

        Assert.Same(host.Storage, JobStorage.Current);
    }

    [Fact]
    public async Task An_attribute_of_an_extension_that_needs_Hangfires_server_stops_the_start()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new("Hangfire.Throttling"), AssemblyBuilderAccess.Run).DefineDynamicModule("M");
        var attribute = module.DefineType("SemaphoreAttribute", TypeAttributes.Public, typeof(AuditAttribute)).CreateType();
        var jobs = module.DefineType("Jobs", TypeAttributes.Public);
        jobs.SetCustomAttribute(attribute.GetConstructor([])!, [1, 0, 0, 0]);

        var error = await Assert.ThrowsAnyAsync<NotSupportedException>(
            () => StartAsync(hasStorage: false, options => options.AllowType(jobs.CreateType())));

        Assert.Contains("Hangfire.Throttling, which needs Hangfire's own server", error.Message);
    }

    [Theory, InlineData("Hangfire.Pro"), InlineData("Hangfire.Throttling"), InlineData(nameof(Cleaner))]
    public async Task A_dry_run_reports_what_would_stop_the_next_start(string cause)
    {
        if (cause != nameof(Cleaner)) AddGlobal(FilterFrom(cause));
        SwimBuilder AddProcess(SwimBuilder swim)
        {
            if (cause == nameof(Cleaner)) swim.Services.AddSingleton<IBackgroundProcess, Cleaner>();
            return swim;
        }

        var error = await Assert.ThrowsAnyAsync<NotSupportedException>(
            () => StartAsync(hasStorage: true, choose: swim => AddProcess(swim).ImportFromHangfire()));
        await using var host = await StartAsync(hasStorage: true, choose: swim => DryRun(AddProcess(swim)));

        Assert.Contains(cause, error.Message);
        Assert.EndsWith(error.Message, Assert.Single(Logged(host, WouldNotStart)));
    }

    [Fact]
    public void The_search_continues_after_types_and_attributes_from_a_missing_assembly()
    {
        var missing = new PersistedAssemblyBuilder(new("Missing"), typeof(object).Assembly).DefineDynamicModule("Missing");
        var missingType = missing.DefineType("MissingAttribute", TypeAttributes.Public, typeof(Attribute));
        var missingConstructor = missingType.DefineDefaultConstructor(MethodAttributes.Public);
        missingType.CreateType();
        var assembly = new PersistedAssemblyBuilder(new("Jobs"), typeof(object).Assembly);
        var module = assembly.DefineDynamicModule("Jobs");
        module.DefineType("Unloadable", TypeAttributes.Public, missingType).CreateType();
        var mutexConstructor = typeof(MutexAttribute).GetConstructor([])!;
        foreach (var (name, constructor) in new[] { ("Broken", missingConstructor), ("Intact", mutexConstructor) })
        {
            var type = module.DefineType(name, TypeAttributes.Public);
            type.SetCustomAttribute(constructor, [1, 0, 0, 0]);
            type.CreateType();
        }

        using var image = new MemoryStream();
        assembly.Save(image);
        image.Position = 0;
        var loaded = new AssemblyLoadContext(null).LoadFromStream(image);

        Assert.Throws<ReflectionTypeLoadException>(loaded.GetTypes);
        Assert.Equal([new FilterUse(typeof(MutexAttribute), "used by Intact")], FilterSearch.InAttributes([loaded], []));
    }

    [Fact]
    public async Task This_version_of_Hangfire_has_both_internals()
    {
        await using var host = await StartAsync(hasStorage: false);

        Assert.True(HangfireInternals.AreKnown(host.Get<SwimStorage>()));
    }

    private static void DryRun(SwimBuilder swim) => swim.ImportFromHangfire(static import => import.DryRun = true);

    private static List<string> Logged(TestHost host, int id) =>
        [.. host.Log.Where(line => line.Id == id).Select(static line => line.Text)];

    // Extensions are recognized by the name of their assembly.
    private static object FilterFrom(string assembly, string? space = null) => Activator.CreateInstance(
        AssemblyBuilder.DefineDynamicAssembly(new(assembly), AssemblyBuilderAccess.Run).DefineDynamicModule(assembly)
            .DefineType($"{space ?? assembly}.Filter", TypeAttributes.Public, typeof(AuditAttribute)).CreateType())!;

    private void AddGlobal(object filter)
    {
        _globalFilters.Add(filter);
        GlobalJobFilters.Filters.Add(filter);
    }

    private Task<TestHost> StartAsync(bool hasStorage, Action<HangfireJobsOptions>? configure = null, Action<SwimBuilder>? choose = null) =>
        TestHost.Build(services =>
        {
            services.AddHangfire(config => _ = hasStorage ? config.UseStorage(_old) : null);
            var swim = services.AddSwimNode().AddHangfireJobs(options =>
            {
                options.AllowType(typeof(Plain)).Serve();
                configure?.Invoke(options);
            });
            choose?.Invoke(swim);
        }).StartAsync();

    public static class Plain
    {
        [AutomaticRetry(Attempts = 1), Exclusive]
        public static void Queued()
        {
        }

        public static void Recurring()
        {
        }
    }

    [OnBaseClass]
    public class Documents;

    public sealed class Invoices : Documents
    {
        [Mutex]
        public static void Send()
        {
        }

        [Throwing]
        public static void Print()
        {
        }
    }

    public class AuditAttribute : JobFilterAttribute, IServerFilter
    {
        public void OnPerforming(PerformingContext context)
        {
        }

        public void OnPerformed(PerformedContext context)
        {
        }
    }

    public sealed class MutexAttribute : AuditAttribute;

    public sealed class OnBaseClassAttribute : AuditAttribute;

    public sealed class ThrowingAttribute : AuditAttribute
    {
        public ThrowingAttribute() => throw new InvalidOperationException("The configuration hasn't been loaded.");
    }

    public sealed class ExclusiveAttribute() : DisableConcurrentExecutionAttribute(1);

    private sealed class SelectiveProvider : IJobFilterProvider
    {
        public IEnumerable<JobFilter> GetFilters(Job job) => job.Method.Name switch
        {
            nameof(Plain.Queued) => [new(new MutexAttribute(), JobFilterScope.Method, null)],
            nameof(Plain.Recurring) => [new(new OnBaseClassAttribute(), JobFilterScope.Method, null)],
            _ => throw new InvalidOperationException("This provider knows only the application's jobs."),
        };
    }

    private sealed class Cleaner : IBackgroundProcess
    {
        public void Execute(BackgroundProcessContext context) => context.Wait(TimeSpan.FromMinutes(1));
    }
}
