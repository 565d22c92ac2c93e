using System.Globalization;
using Hangfire.Common;
using Hangfire.Server;
using Hangfire.States;

namespace Swim.Hangfire.Tests.Conformance;

public abstract class CallTests(Engine engine) : Suite(engine)
{
    [Fact]
    public async Task The_static_client_runs_a_job()
    {
        await ReachAsync(BackgroundJob.Enqueue(() => Work.Record(Tag, "ran")), Succeeded);
        Assert.Equal(["ran"], Events);
    }

    [Theory]
    [InlineData("Grüße, 世界 🏊")]
    [InlineData("$OUTPUT[job] $INPUT $$ $")]
    [InlineData("${{ input.secret }} {{ x }} ${HOME}")]
    [InlineData("\"quoted\" \\ \n\t\0 \u2028")]
    [InlineData("")]
    public async Task A_string_round_trips_as_argument_and_result(string text)
    {
        var id = await RunAsync(() => Work.Echo(Tag, text));
        Assert.Equal(text, Probe.Value);
        Assert.Equal(text, ResultOf<string>(id));
    }

    [Fact]
    public async Task A_string_that_was_cut_inside_an_emoji_round_trips()
    {
        var text = "🏊 and 🏊"[..^1];
        var id = await RunAsync(() => Work.Echo(Tag, text));
        Assert.Equal(text, Probe.Value);
        Assert.Equal(text, ResultOf<string>(id));
    }

    [Fact]
    public async Task A_version_round_trips()
    {
        var version = new Version(1, 2, 3);
        await RunAsync(() => Work.Echo(Tag, version));
        Assert.Equal(version, Probe.Value);
    }

    [Fact]
    public async Task A_null_argument_stays_null()
    {
        Probe.Value = "unset";
        await RunAsync(() => Work.Echo<string?>(Tag, null));
        Assert.Null(Probe.Value);
    }

    [Fact]
    public async Task Numbers_keep_their_precision()
    {
        var value = (long.MaxValue, 0.1234567890123456789012345678m, double.Epsilon, DayOfWeek.Friday);
        await RunAsync(() => Work.Echo(Tag, value));
        Assert.Equal(value, Probe.Value);
    }

    [Fact]
    public async Task A_generic_method_receives_nested_collections()
    {
        var value = new Dictionary<string, List<int?>> { ["$key"] = [1, null] };
        await RunAsync(() => Work.Echo(Tag, value));
        Assert.Equal(value, Assert.IsType<Dictionary<string, List<int?>>>(Probe.Value));
    }

    [Theory]
    [InlineData(DateTimeKind.Utc)]
    [InlineData(DateTimeKind.Local)]
    [InlineData(DateTimeKind.Unspecified)]
    public async Task A_DateTime_keeps_its_ticks_and_kind(DateTimeKind kind)
    {
        var time = new DateTime(638_000_000_001_234_567, kind);
        await RunAsync(() => Work.Echo(Tag, time));
        var received = Assert.IsType<DateTime>(Probe.Value);
        Assert.Equal((time.Ticks, kind), (received.Ticks, received.Kind));
    }

    [Fact]
    public async Task A_large_argument_and_result_round_trip()
    {
        var text = new string('é', 200_000);
        var id = await RunAsync(() => Work.Echo(Tag, text));
        Assert.Equal(text, Probe.Value);
        Assert.Equal(text, ResultOf<string>(id));
    }

    [Fact]
    public async Task Recommended_settings_keep_polymorphic_arguments()
    {
        GlobalConfiguration.Configuration.SetDataCompatibilityLevel(CompatibilityLevel.Version_180).UseSimpleAssemblyNameTypeSerializer()
            .UseRecommendedSerializerSettings();
        List<IShape> shapes = [new Circle(2), new Square(3)];
        await RunAsync(() => Draw(Tag, shapes[0], shapes));
        Assert.Equal(["Circle { Radius = 2 }", "Circle { Radius = 2 }", "Square { Side = 3 }"], Events);
    }

    [Fact]
    public async Task Each_job_of_an_interface_gets_its_own_scope()
    {
        await ReachAsync(Jobs.Enqueue<IGreeter>(greeter => greeter.Greet(Tag)), Succeeded);
        await ReachAsync(Jobs.Enqueue<IGreeter>(greeter => greeter.Greet(Tag)), Succeeded);
        Assert.Equal(["use 1", "disposed", "use 1", "disposed"], Events);
    }

    [Fact]
    public async Task A_custom_activator_creates_the_job_class()
    {
        await ReachAsync(Jobs.Enqueue<Handmade>(job => job.Run(Tag)), Succeeded);
        Assert.Equal(["activator"], Events);
    }

    [Fact]
    public async Task An_async_job_is_processing_until_its_task_completes()
    {
        var id = await JobInAsync(Processing);
        Probe.Open();
        await ReachAsync(id, Succeeded);
        Assert.Equal(["started", "finished"], Events);
    }

    [Fact]
    public async Task The_result_of_a_ValueTask_is_stored()
    {
        var job = new Job(typeof(CallTests).GetMethod(nameof(AnswerAsync)));
        Assert.Equal(42, ResultOf<int>(await ReachAsync(Jobs.Create(job, new EnqueuedState()), Succeeded)));
    }

    [Fact]
    public async Task A_job_runs_in_the_culture_of_its_caller()
    {
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (new CultureInfo("de-DE"), new CultureInfo("fr-FR"));
        Assert.Equal("de-DE fr-FR", ResultOf<string>(await RunAsync(() => Cultures())));
    }

    [Fact]
    public async Task A_parameter_that_a_job_sets_can_be_read_while_it_runs_and_afterwards()
    {
        var id = Jobs.Enqueue(() => ReportAsync(Tag, null!));
        await Wait.UntilAsync(() => ParameterOf(id, "Progress") == "50");
        Probe.Open();
        await ReachAsync(id, Succeeded);
        Assert.Equal("100", ParameterOf(id, "Progress"));
        Assert.Equal([id], Events);
    }

    [Fact]
    public async Task A_job_can_enqueue_a_job_and_continue_itself()
    {
        await RunAsync(() => Spawn(Tag, null!));
        await SeeAsync("child");
        await SeeAsync("continuation");
    }

    [Fact]
    public async Task Concurrent_callers_have_each_job_run_once()
    {
        var texts = Enumerable.Range(100, 40).Select(static number => $"{number}").ToList();
        var ids = await Task.WhenAll(texts.Select(text => Task.Run(() => Jobs.Enqueue(() => Work.Record(Tag, text)))));
        foreach (var id in ids) await ReachAsync(id, Succeeded);
        Assert.Equal(texts, Events.Order());
    }

    public static void Draw(string tag, IShape first, List<IShape> rest)
    {
        foreach (var shape in rest.Prepend(first)) Work.Record(tag, $"{shape}");
    }

    public static async ValueTask<int> AnswerAsync()
    {
        await Task.Yield();
        return 42;
    }

    public static string Cultures() => $"{CultureInfo.CurrentCulture.Name} {CultureInfo.CurrentUICulture.Name}";

    public static async Task ReportAsync(string tag, PerformContext context)
    {
        Work.Record(tag, context.BackgroundJob.Id);
        context.SetJobParameter("Progress", 50);
        await Probe.Of(tag).Opened;
        using var connection = JobStorage.Current.GetConnection();
        connection.SetJobParameter(context.BackgroundJob.Id, "Progress", "100");
    }

    public static void Spawn(string tag, PerformContext context)
    {
        BackgroundJob.Enqueue(() => Work.Record(tag, "child"));
        BackgroundJob.ContinueJobWith(context.BackgroundJob.Id, () => Work.Record(tag, "continuation"));
    }

    public interface IShape;

    public sealed record Circle(int Radius) : IShape;

    public sealed record Square(int Side) : IShape;

    public sealed class OnHangfire(HangfireEngine engine) : CallTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : CallTests(engine), IClassFixture<SwimEngine>;
}
