using System.ComponentModel;
using Hangfire.Common;
using Newtonsoft.Json;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Tests.Security;

public sealed class AllowListTests : IDisposable
{
    private static readonly string Outsider = typeof(BackgroundWorker).AssemblyQualifiedName!;

    private readonly HangfireJobsOptions _options = new HangfireJobsOptions().Allow<AllowListTests>();

    public static TheoryData<string> ArgumentsThatNameAnOutsider =>
    [
        $$"""{"$type":"{{Outsider}}"}""",
        $$"""{'$type':'{{Outsider}}'}""",
        $$"""{$type: /* comment */ "{{Outsider}}"}""",
        $$"""{"\u0024type":"{{Outsider}}"}""",
        $$"""[1, {"inner": {"$type":"{{Outsider}}"} }]""",
        $$"""{"$type":"System.Collections.Generic.List`1[[{{Outsider}}]]","$values":[{}]}""",
        $$"""{"$type":"{{typeof(BackgroundWorker[]).AssemblyQualifiedName}}","$values":[{}]}""",
    ];

    private AllowList Allowed => new(_options);

    public void Dispose() => GlobalConfiguration.Configuration.UseSerializerSettings(null).UseDefaultTypeResolver();

    [Fact]
    public void A_method_of_another_assembly_is_rejected_until_its_type_is_allowed()
    {
        var call = MethodCall.Of(Job.FromExpression(() => Console.WriteLine("hello")));
        Assert.Contains("AllowType(typeof(Console))", Assert.Throws<JobLoadException>(() => Allowed.Load(call)).Message);

        _options.AllowType(typeof(Console));
        Assert.Equal(typeof(Console), Allowed.Load(call).Type);
        Assert.Throws<JobLoadException>(() => Allowed.Load(MethodCall.Of(Job.FromExpression(() => Console.Out.Flush()))));
    }

    [Fact]
    public void A_method_that_an_allowed_class_inherits_from_another_assembly_is_rejected()
    {
        var inherited = MethodCall.Of(Job.FromExpression<Buffer>(buffer => buffer.WriteByte(1)));
        var overload = MethodCall.Of(Job.FromExpression<Buffer>(buffer => buffer.SetLength(1)));

        Assert.Contains("System.IO.MemoryStream", Assert.Throws<JobLoadException>(() => Allowed.Load(inherited)).Message);
        Assert.Contains("System.IO.MemoryStream", Assert.Throws<JobLoadException>(() => Allowed.Load(overload)).Message);
    }

    [Fact]
    public void A_generic_job_cannot_choose_a_type_of_another_assembly()
    {
        var method = MethodCall.Of(Job.FromExpression<Targets<int>>(jobs => jobs.Generic(1))) with
        {
            ParameterTypes = JsonConvert.SerializeObject(new[] { Outsider }),
            Arguments = """["{}"]""",
        };
        var type = MethodCall.Of(Job.FromExpression<Targets<BackgroundWorker>>(jobs => jobs.Take(null)));

        Assert.Contains(nameof(BackgroundWorker), Assert.Throws<JobLoadException>(() => Allowed.Load(method)).Message);
        Assert.Contains(nameof(BackgroundWorker), Assert.Throws<JobLoadException>(() => Allowed.Load(type)).Message);
    }

    [Fact]
    public void A_declared_parameter_type_needs_no_permission()
    {
        var job = Allowed.Load(MethodCall.Of(Job.FromExpression<Targets<int>>(jobs => jobs.Declared(new Version(1, 2)))));
        Assert.Equal(new Version(1, 2), job.Args[0]);
    }

    [Theory, MemberData(nameof(ArgumentsThatNameAnOutsider))]
    public void A_type_name_in_an_argument_or_a_parameter_is_checked(string json)
    {
        GlobalConfiguration.Configuration.UseSerializerSettings(new() { TypeNameHandling = TypeNameHandling.Auto });

        Assert.Contains(nameof(BackgroundWorker), Assert.Throws<JobLoadException>(() => Allowed.Load(CallWith(json))).Message);
        Assert.Contains(nameof(BackgroundWorker), Assert.Throws<JobLoadException>(() => Allowed.Load(CallWith("1"), [json])).Message);
    }

    [Fact]
    public void Collections_of_values_and_of_allowed_types_can_be_named()
    {
        GlobalConfiguration.Configuration.UseSerializerSettings(new() { TypeNameHandling = TypeNameHandling.All });
        var value = new Dictionary<string, object> { ["ids"] = new List<Guid?> { Guid.Empty }, ["own"] = new Targets<int>[] { new() } };

        var job = Allowed.Load(MethodCall.Of(Job.FromExpression<Targets<int>>(jobs => jobs.Take(value))));

        Assert.IsType<Targets<int>[]>(Assert.IsType<Dictionary<string, object>>(job.Args[0])["own"]);
    }

    [Fact]
    public void A_name_that_is_not_a_type_is_only_data()
    {
        var job = Allowed.Load(CallWith("""{"$type":"Webhooks.Paid, Provider","id":7}"""));
        Assert.Equal(7, (int?)Assert.IsType<Newtonsoft.Json.Linq.JObject>(job.Args[0])["id"]);
    }

    [Fact]
    public void A_type_name_is_checked_even_if_the_settings_ignore_it() =>
        Assert.Throws<JobLoadException>(() => Allowed.Load(CallWith($$"""{"$type":"{{Outsider}}"}""")));

    [Fact]
    public void A_type_name_is_checked_even_if_only_the_default_binder_knows_it()
    {
        GlobalConfiguration.Configuration.UseTypeResolver(static name => name == Outsider ? null : TypeHelper.DefaultTypeResolver(name));
        Assert.Throws<JobLoadException>(() => Allowed.Load(CallWith($$"""{"$type":"{{Outsider}}"}""")));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_job_that_is_not_allowed_is_rejected_when_it_is_created()
    {
        await using var host = await TestHost.NodeAsync();

        var error = Assert.Throws<BackgroundJobClientException>(() => host.Jobs.Enqueue(() => Console.WriteLine("hello")));

        Assert.Contains("AllowType", error.InnerException!.Message);
        Assert.Throws<JobLoadException>(() => host.Recurring.AddOrUpdate("hello", () => Console.WriteLine("hello"), Cron.Daily()));
        Assert.Empty((await host.Swim.ListAsync(new())).Workflows);
    }

    [Fact]
    public async Task The_remedy_for_a_LINQ_query_is_a_list()
    {
        await using var host = await TestHost.NodeAsync();
        var query = Enumerable.Range(0, 3).Select(static number => number * 2);
        GlobalConfiguration.Configuration.UseSerializerSettings(new() { TypeNameHandling = TypeNameHandling.All });

        var error = Assert.Throws<BackgroundJobClientException>(() => host.Jobs.Enqueue<Targets<int>>(jobs => jobs.Take(query)));

        Assert.Contains("ToList", error.InnerException!.Message);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_result_that_is_not_allowed_fails_the_continuation_before_it_runs()
    {
        await using var host = await TestHost.NodeAsync();
        GlobalConfiguration.Configuration.UseSerializerSettings(new() { TypeNameHandling = TypeNameHandling.Objects });
        var parent = host.Jobs.Schedule<Targets<int>>(jobs => jobs.Produce(), TimeSpan.FromDays(1));
        var child = host.Jobs.ContinueJobWith<Targets<int>>(parent, jobs => jobs.Consume(null));

        host.Jobs.Requeue(parent);

        await host.WaitForStateAsync(child, "Failed");
        Assert.Contains(nameof(UriCreationOptions), host.Monitor.FailedJobs(0, 1)[0].Value.ExceptionMessage);
    }

    private static MethodCall CallWith(string argument) =>
        MethodCall.Of(Job.FromExpression<Targets<int>>(jobs => jobs.Take(null))) with
        {
            Arguments = JsonConvert.SerializeObject(new[] { argument }),
        };

    public sealed class Targets<T>
    {
        public object? Take(object? value) => value;

        public TValue Generic<TValue>(TValue value) => value;

        public object Produce() => default(UriCreationOptions);

        public object? Consume([FromResult] object? result) => result;

        public Version Declared(Version version) => version;
    }

    public sealed class Buffer : MemoryStream
    {
        public void SetLength(string text) => SetLength(text.Length);
    }
}
