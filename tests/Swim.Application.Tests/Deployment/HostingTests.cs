using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace Swim.Application.Tests.Deployment;

/// <summary>Real nodes under the restrictions of hosting platforms.</summary>
[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
public sealed class HostingTests
{
    private const int NodeSettingIgnored = 1180, MemoryUnavailable = 1184, DrainTooLong = 2136;

    private readonly string _key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_node_stops_when_another_process_opens_its_directory()
    {
        await using var all = new Instances();
        var app = await all.StartAsync("a");

        RaiseEpoch(all.PathOf("a"));

        await app.UntilHealthAsync(Unhealthy, "Another process has opened the data directory");
        await Instance.UntilAsync("the application stops", () => app.Stopping.IsCancellationRequested);
    }

    [Fact]
    public async Task On_a_share_the_first_write_after_a_takeover_fails()
    {
        await using var all = new Instances();
        using var disk = LinuxDisk.OpenDirectory(all.PathOf("a"));
        disk.Fence.ChecksEveryWrite = true;
        NodeIdentity.SaveEpoch(disk, new NodeId(7), 255);
        NodeIdentity.SaveEpoch(disk, new NodeId(7), 256);
        using var file = disk.Create("data", 1);

        RaiseEpoch(all.PathOf("a"));

        Assert.Throws<DiskException>(() => file.Write(0, [1]));
        Assert.Throws<DiskException>(() => file.Truncate(0));
        Assert.Throws<DiskException>(file.SyncData);
        Assert.Throws<DiskException>(() => disk.Delete("data"));
        Assert.Throws<DiskException>(() => NodeIdentity.SaveEpoch(disk, new NodeId(7), 300));
        Assert.Equal([0], await File.ReadAllBytesAsync(all.PathOf("a/data")));
    }

    [Fact]
    public async Task Of_two_processes_that_chose_the_same_epoch_only_the_later_one_writes()
    {
        await using var all = new Instances();
        using var disk = LinuxDisk.OpenDirectory(all.PathOf("a"));
        var later = new DirectoryFence(all.PathOf("a"));
        disk.Fence.WriteToken(disk);
        Assert.False(disk.Fence.IsTakenOver());

        later.WriteToken(disk);

        Assert.Equal((true, false), (disk.Fence.IsTakenOver(), later.IsTakenOver()));
    }

    [Fact]
    public async Task Deleting_an_unknown_schedule_fails_unless_it_may_be_missing()
    {
        await using var all = new Instances();
        var app = await all.StartAsync("a");
        var request = new V1.ScheduleRequest { Name = "nightly" };

        await CheckAsync();
        await app.Client.CreateScheduleAsync(new() { Name = "nightly", Cron = "@yearly", Document = "tasks: [{ id: a, tool: 'shop:a' }]" });
        Assert.Empty((await app.Client.DeleteScheduleAsync(request)).Warnings);
        // A client repeats the call if its response was lost.
        Assert.Empty((await app.Client.DeleteScheduleAsync(request)).Warnings);

        async Task CheckAsync()
        {
            var rejection = await Assert.ThrowsAsync<SwimException>(() => app.Client.DeleteScheduleAsync(request));
            Assert.Equal("SCHEDULE_NOT_FOUND", rejection.Code);
            var missing = await app.Client.DeleteScheduleAsync(new(request) { IfExists = true });
            Assert.Contains("nothing was deleted", Assert.Single(missing.Warnings));
        }
    }

    [Fact]
    public async Task An_unusable_directory_names_the_setting()
    {
        await using var all = new Instances();
        await File.WriteAllTextAsync(all.PathOf("file"), "");

        Assert.Contains("Swim:Node:Data", (await Assert.ThrowsAsync<DiskException>(() => all.StartAsync("file/a"))).Message);
    }

    [Fact]
    public async Task A_directory_that_was_restored_for_another_cluster_names_the_setting()
    {
        await using var all = new Instances();
        using (var disk = LinuxDisk.OpenDirectory(all.PathOf("a")))
        {
            RestoreMarks.Begin(disk);
            RestoreMarks.End(disk, "shop-2");
        }

        Assert.Contains("Swim:Node:Cluster shop-2", (await Assert.ThrowsAsync<DiskException>(() => all.StartAsync("a"))).Message);
    }

    [Fact]
    public async Task A_port_that_is_in_use_names_the_port_and_the_setting()
    {
        await using var all = new Instances();
        using var taken = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)taken.Client.LocalEndPoint!).Port;

        var error = await Assert.ThrowsAsync<SocketException>(() => all.StartAsync("a", $"Swim:Node:UdpPort={port}"));

        Assert.Equal(SocketError.AddressAlreadyInUse, error.SocketErrorCode);
        Assert.Matches($"port {port} is in use.*Swim:Node:GrpcPort", error.Message);
    }

    [Theory, InlineData("off"), InlineData("on")]
    public async Task A_node_without_ports_runs_jobs_and_can_open_them_later(string tls)
    {
        await using var all = new Instances();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;

        var app = await all.StartAsync("a", "Swim:Node:NoPorts=true", $"SWIM_GRPC_PORT={port}", $"SWIM_TLS={tls}");
        await app.RunJobAsync();
        await app.UntilHealthAsync(Healthy);
        var stored = await app.StoreJobAsync();
        // A node calls every member, including itself, before it rejects an unknown handler.
        var self = new V1.Workers.WorkersClient(app.Node.Parts.InvokerOf(app.Members.Single()));
        Assert.NotEmpty((await self.ListWorkersAsync(new() { Local = true })).Groups);
        await app.StopAsync();

        Assert.Equal((0, 0, 0), (app.Node.GrpcPort, app.Node.HttpPort, app.Node.UdpPort));
        Assert.False(taken.Pending());
        Assert.Equal(WorkflowState.Running, await (await all.StartAsync("a")).Client.Workflow(stored).StateAsync());
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Keys_from_configuration_secure_a_cluster_whose_members_then_need_their_ports()
    {
        await using var all = new Instances();
        var a = await all.StartAsync("a", "SWIM_TLS=on", $"SWIM_KEYS={_key}");
        var b = await all.StartAsync("b", "SWIM_TLS=on", $"Swim:Node:Keys:0={_key}", $"SWIM_SEEDS=127.0.0.1:{a.Node.GrpcPort}");
        await Instance.UntilTogetherAsync(a, b);
        await b.RunJobAsync();
        await b.StopAsync();

        Assert.False(File.Exists(all.PathOf("a/keys")));
        var error = await Assert.ThrowsAsync<IOException>(() => all.StartAsync("b", "SWIM_NO_PORTS=true"));
        Assert.StartsWith("Swim:Node:NoPorts needs a cluster of one", error.Message);
    }

    [Fact]
    public async Task Configured_keys_must_agree_with_the_keys_file()
    {
        await using var all = new Instances();
        PrivateFile.Replace(all.PathOf("keys"), _key);
        var (file, other) = ($"SWIM_KEYS_FILE={all.PathOf("keys")}", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));

        var error = await Assert.ThrowsAsync<IOException>(() => all.StartAsync("a", file, $"SWIM_KEYS={other},{_key}"));
        await all.StartAsync("b", file, $"SWIM_KEYS={_key}");

        Assert.StartsWith("Swim:Node:Keys differs from the keys file", error.Message);
    }

    [Theory]
    [InlineData("SWIM_NO_PORTS=true SWIM_EPHEMERAL=true", "Remove Swim:Node:Ephemeral")]
    [InlineData("SWIM_EPHEMERAL=true shutdownTimeoutSeconds=9", "no time to transfer its jobs")]
    [InlineData("Swim:Node:DrainTimeout=1m", "Set SwimWorkerOptions.DrainTimeout instead")]
    [InlineData("Swim:Node:LeaveTimeout=1m", "Set HostOptions.ShutdownTimeout instead")]
    public async Task Settings_that_would_lose_or_interrupt_jobs_stop_the_start(string settings, string text)
    {
        await using var all = new Instances();
        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => all.StartAsync("a", settings.Split(' ')));
        Assert.Contains(text, error.Message);
    }

    [Theory]
    [InlineData(NodeSettingIgnored, 1, "Swim:Node:DrainTimeout=1s", "Swim:Node:DrainTimeout")]
    [InlineData(MemoryUnavailable, 1, "SWIM_MEMORY_MIB=2000000000", "Swim:Node:MemoryMib (2000000000)")]
    [InlineData(MemoryUnavailable, 0, "SWIM_MEMORY_MIB=64", "")]
    public async Task Only_settings_that_cannot_work_get_a_warning(int warning, int count, string settings, string text)
    {
        await using var all = new Instances();

        var app = await all.StartAsync("a", settings.Split(' '));

        Assert.Equal(count, app.Lines(warning).Count);
        Assert.All(app.Lines(warning), line => Assert.Contains(text, line));
    }

    [Fact]
    public async Task A_bound_worker_section_takes_effect()
    {
        await using var all = new Instances(
            static (swim, configuration) => swim.Services.Configure<SwimWorkerOptions>(configuration.GetSection("Swim:Worker")));

        var app = await all.StartAsync(
            "a", "Swim:Worker:Slots=3", "Swim:Worker:DrainTimeout=0:0:20", "Swim:Worker:Pools:mail:Slots=2",
            "Swim:Worker:Capabilities:0=gpu", "WEBSITE_INSTANCE_ID=a");

        Assert.Single(app.Lines(DrainTooLong));
    }

    [Fact]
    public async Task Requests_to_the_node_stay_out_of_the_request_durations_of_the_application()
    {
        var measured = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "http.server.request.duration") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags.ToArray().Any(static tag => tag.Value is "/livez")) Interlocked.Increment(ref measured);
        });
        listener.Start();
        await using var all = new Instances();
        var app = await all.StartAsync("a");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        await http.GetStringAsync($"http://127.0.0.1:{app.Node.HttpPort}/livez");
        await app.StopAsync();

        Assert.Equal(0, measured);
    }

    // This is the first thing that a second process does if it doesn't see the lock.
    private static void RaiseEpoch(string directory)
    {
        var path = Path.Combine(directory, "identity");
        var identity = File.ReadAllBytes(path);
        identity[^1]++;
        File.WriteAllBytes(path + ".other", identity);
        File.Move(path + ".other", path, overwrite: true);
    }
}
