using System.Diagnostics;
using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;

namespace Swim.Application.Tests.Schedules;

public sealed class EarlyScheduleTests : IDisposable
{
    public const string Command = "early-schedule";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-early-");
    private readonly KeptLines _log = new();

    public interface IExport
    {
        [SwimTask("export:run")]
        void Run();
    }

    public void Dispose()
    {
        _log.Dispose();
        _data.Delete(recursive: true);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Changes_are_saved_in_order_at_startup_with_the_settings_of_the_class()
    {
        using var host = Build(static swim => swim.AddTasks<IExport>().Services.AddScoped<IExport, Export>());
        using (var scope = host.Services.CreateScope())
        {
            var jobs = scope.ServiceProvider.GetRequiredService<ISwimJobs>();
            await jobs.SetScheduleAsync<Mailer>("removed", "@daily", m => m.Send(1));
            await jobs.RemoveScheduleIfExistsAsync("removed");
            await jobs.RemoveScheduleIfExistsAsync("kept");
            await jobs.SetScheduleAsync<Mailer>("kept", "@daily", m => m.Send(2));
            await jobs.SetScheduleAsync<IExport>("kept", "@never", e => e.Run());
        }

        Assert.Empty(_data.GetFileSystemInfos());
        await host.StartAsync();

        var client = ClientOf(host);
        Assert.False(await client.RemoveScheduleIfExistsAsync("removed"));
        var run = await client.TriggerScheduleAsync(new() { Name = "kept" });
        var stored = await client.GetInputAsync(new() { WorkflowId = run.WorkflowId });
        Assert.Contains("\"consistency\":\"majority\"", stored.DocumentJson);
        await host.StopAsync();
        Assert.DoesNotContain(_log.All, static line => line.Event == 2164);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task Invalid_calls_throw_at_once_and_a_change_that_is_never_saved_is_logged()
    {
        using (var host = Build())
        {
            var client = ClientOf(host);
            Assert.Equal("lost", (await client.SetScheduleAsync<Mailer>("lost", "@daily", m => m.Send(1))).Name);
            var cron = await Assert.ThrowsAsync<SwimException>(() => client.SetScheduleAsync<Mailer>("a", "61 * * * *", m => m.Send(1)));
            var zone = await Assert.ThrowsAsync<SwimException>(
                () => client.SetScheduleAsync<Mailer>("a", "@daily", m => m.Send(1), new() { Zone = "Mars/Base" }));
            await Assert.ThrowsAsync<ArgumentException>(() => client.SetScheduleAsync<Mailer>("a b", "@daily", m => m.Send(1)));
            Assert.Equal(StatusCode.InvalidArgument, cron.Status);
            Assert.Contains("Mars/Base", zone.Message);
        }

        Assert.Equal("lost", Assert.Single(_log.All, static line => line.Event == 2164)["Schedule"]);
    }

    [Theory, Trait("Speed", "Long")]
    [InlineData("dispose", 1), InlineData("return", 1), InlineData("start", 0)]
    public async Task A_process_fails_if_it_ends_with_an_unsaved_change(string ending, int exitCode)
    {
        using var child = Process.Start(
            new ProcessStartInfo("dotnet", [GetType().Assembly.Location, Command, ending]) { RedirectStandardError = true })!;
        try
        {
            var errors = await child.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(5));
            await child.WaitForExitAsync();
            Assert.Equal((exitCode, exitCode != 0), (child.ExitCode, errors.Contains("AddSwimClient", StringComparison.Ordinal)));
        }
        finally
        {
            child.Kill();
        }
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_rejected_change_fails_the_startup()
    {
        using var host = Build(static swim => swim.AddSchedule<Mailer>("digest", "@daily", m => m.Send(1)));
        await ClientOf(host).SetScheduleAsync<Mailer>("digest", "@hourly", m => m.Send(1));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Equal("SCHEDULE_DECLARED", Assert.IsType<SwimException>(error.InnerException).Code);
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_tool_that_never_starts_its_host_still_reaches_the_running_application()
    {
        await using var app = await TestApp.NodeAsync(static _ => { });
        var port = app.Web.Services.GetRequiredService<Node.Embedding.EmbeddedNode>().Started!.GrpcPort;
        using var tool = Build(setting: $"GrpcPort={port}");

        await ClientOf(tool).SetScheduleAsync<Mailer>("digest", "@daily", m => m.Send(1));

        Assert.True(await app.Client.RemoveScheduleIfExistsAsync("digest"));
    }

    [Fact, Trait("Speed", "Long")]
    public async Task A_node_that_waits_for_its_directory_saves_the_changes_in_the_background()
    {
        using var old = Build();
        using var next = Build(static swim => swim.Services.AddSwimNode(static node => node.LockWait = TestApp.Patience));
        await old.StartAsync();
        await ClientOf(next).SetScheduleAsync<Mailer>("digest", "@daily", m => m.Send(1));

        await next.StartAsync();
        await old.StopAsync();

        using var timeout = new CancellationTokenSource(TestApp.Patience);
        while (await Record.ExceptionAsync(() => ClientOf(next).GetScheduleAsync(new() { Name = "digest" })) is not null)
            await Task.Delay(20, timeout.Token);
        await next.StopAsync();
        Assert.DoesNotContain(_log.All, static line => line.Event == 2164);
    }

    [Fact]
    public async Task An_outage_at_startup_is_reported_and_a_later_call_cannot_overtake_a_held_change()
    {
        var (hasStarted, isDown) = (false, true);
        List<string> saved = [];
        var early = new EarlySchedules(() => !hasStarted, static _ => null, _log.CreateLogger(""));
        await ChangeAsync("early");
        hasStarted = true;

        await early.SaveAtStartupAsync(default);
        Assert.Contains("No owner responds.", early.Problem);
        Assert.Contains(_log.All, static line => line.Event == 2163);
        isDown = false;
        await ChangeAsync("late");

        Assert.Equal(["early", "late"], saved);
        Assert.Null(early.Problem);

        Task ChangeAsync(string value) => early.CallOrHoldAsync(() => SaveAsync(value), new("a", null, _ => SaveAsync(value)), default);

        Task<bool> SaveAsync(string value)
        {
            if (isDown) throw new SwimException(StatusCode.Unavailable, "UNAVAILABLE", "No owner responds.", retryable: true);
            saved.Add(value);
            return Task.FromResult(true);
        }
    }

    [Fact]
    public async Task A_test_cluster_accepts_a_schedule_before_startup()
    {
        using var host = Build(static swim => swim.Services.AddSwimTestCluster());
        await ClientOf(host).SetScheduleAsync<Mailer>("digest", "1 0 * * *", m => m.Send(1));

        await host.StartAsync();
        await host.Services.GetRequiredService<SwimTestCluster>().AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(["send 1 en"], host.Services.GetRequiredService<Journal>().Lines);
    }

    internal static async Task RunInChildAsync(string ending)
    {
        using var test = new EarlyScheduleTests();
        var host = test.Build();
        await ClientOf(host).SetScheduleAsync<Mailer>("digest", "@daily", m => m.Send(1));
        if (ending == "start")
        {
            await host.StartAsync();
            await host.StopAsync();
        }

        if (ending != "return") host.Dispose();
        // This is what `return 0` in Main does.
        Environment.ExitCode = 0;
    }

    private static SwimClient ClientOf(IHost host) => host.Services.GetRequiredService<SwimClient>();

    private IHost Build(Action<SwimBuilder>? more = null, string setting = "NoPorts=true")
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"Swim:Node:Data={_data.FullName}", "Swim:Node:CheckpointMib=4", $"Swim:Node:{setting}"]);
        builder.Logging.AddProvider(_log);
        var swim = builder.Services.AddSingleton<Journal>().AddSwimNode().AddTasks<Mailer>();
        more?.Invoke(swim);
        return builder.Build();
    }

    public sealed class Export(Journal journal) : IExport
    {
        [SwimTask("export:run", NeedsMajority = true)]
        public void Run() => journal.Add("export");
    }
}
