using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Swim.Cluster.Tests;
using Swim.Core.State;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Platform;
using Swim.Node.Startup;
using static Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus;

namespace Swim.Application.Tests.Deployment;

/// <summary>What ordinary hosting does to a node and its directory.</summary>
[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
public sealed class DataDirectoryTests
{
    private const int Fatal = 1003, Founded = 1080, NotJoined = 1081, Waits = 1082, NotStarted = 1083, JobsLost = 1088;

    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "on")]
    [InlineData(false, "")]
    public async Task In_a_recycle_the_new_process_starts_and_its_calls_wait_for_the_old_one_to_end(bool hasSamePorts, string tls)
    {
        await using var all = new Instances();
        // No other test listens at this address, so none takes the ports between the two processes.
        string[] common = ["SWIM_BIND=127.0.52.1", $"SWIM_TLS={tls}", "APP_POOL_ID=shop"];
        var old = await all.StartAsync("a", common);
        var stored = await old.StoreJobAsync();
        string[] ports =
            [$"SWIM_GRPC_PORT={old.Node.GrpcPort}", $"SWIM_HTTP_PORT={old.Node.HttpPort}", $"SWIM_UDP_PORT={old.Node.UdpPort}"];

        var next = await all.StartAsync("a", [.. common, .. hasSamePorts ? ports : []]);
        var call = next.RunJobAsync();
        await next.UntilHealthAsync(Degraded, $"waits for another process to release {all.PathOf("a")}");
        Assert.Single((await old.Client.ListAsync(new())).Workflows);
        await old.StopAsync();

        await call;
        await next.UntilHealthAsync(Healthy);
        Assert.Equal(WorkflowState.Running, await next.Client.Workflow(stored).StateAsync());
        Assert.Contains("120 s", Assert.Single(next.Lines(Waits)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_directory_that_stays_taken_ends_the_application_at_once_or_after_the_wait()
    {
        await using var all = new Instances();
        using var held = LinuxDisk.OpenDirectory(all.PathOf("a"));

        await Assert.ThrowsAsync<DirectoryInUseException>(() => all.StartAsync("a"));
        var patient = await all.StartAsync("a", "Swim:Node:LockWait=4s");

        await Instance.UntilAsync("it gives up", () => patient.Stopping.IsCancellationRequested);
        Assert.Contains("is in use by another process", Assert.Single(patient.Lines(NotStarted)));
        await patient.UntilHealthAsync(Unhealthy);
    }

    [Fact]
    public async Task An_application_that_waits_says_so_to_a_call_and_can_be_stopped()
    {
        await using var all = new Instances(
            static (swim, _) => swim.Services.AddSwimClient(static client => client.CallTimeout = TimeSpan.FromMilliseconds(50)));
        using var held = LinuxDisk.OpenDirectory(all.PathOf("a"));
        var app = await all.StartAsync("a", "Swim:Node:LockWait=1h");

        var refusal = await Assert.ThrowsAsync<SwimException>(app.StoreJobAsync);
        await Assert.ThrowsAsync<SwimException>(() => app.Client.Caller.WatchMembersAsync(default));
        await app.StopAsync();

        Assert.Contains("waits for another process", refusal.Message);
        Assert.Empty(app.Lines(NotStarted));
        Assert.Equal(["lock"], held.List());
    }

    [Fact]
    public async Task A_node_without_an_application_waits_for_its_directory_too()
    {
        await using var all = new Instances();
        using var held = LinuxDisk.OpenDirectory(all.PathOf("a"));
        using var log = new KeptLines();
        var options = new NodeOptions { DataDirectory = all.PathOf("a"), GrpcPort = 0, HttpPort = 0, UdpPort = 0, CheckpointMib = 1 };

        var starting = NodeHost.StartAsync(options with { LockWait = TimeSpan.FromHours(1), LogTo = [log] });
        await Instance.UntilAsync("it waits", () => log.All.Any(static line => line.Event == Waits));
        held.Dispose();

        await using var node = await starting;
        await Instance.UntilAsync("it is ready", () => node.IsReady);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task A_node_whose_directory_vanishes_refuses_jobs_and_is_unhealthy(bool isIdle)
    {
        await using var all = new Instances();
        var app = await all.StartAsync("a");
        await app.RunJobAsync();

        Directory.Move(all.PathOf("a"), all.PathOf("bin"));
        Directory.Delete(all.PathOf("bin"), recursive: true);
        if (isIdle) await app.UntilHealthAsync(Unhealthy);
        var refusal = await Assert.ThrowsAsync<SwimException>(app.StoreJobAsync);

        var said = $"{all.PathOf("a")}, or a file in it, was deleted or moved";
        Assert.Contains(said, refusal.Message);
        await app.UntilHealthAsync(Unhealthy, said);
        Assert.Contains(app.Lines(Fatal), line => line.Contains(said, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_node_notices_that_its_link_leads_to_a_copy_of_its_directory()
    {
        await using var all = new Instances();
        Directory.CreateSymbolicLink(all.PathOf("current"), Directory.CreateDirectory(all.PathOf("old")).FullName);
        var app = await all.StartAsync("current");
        await app.RunJobAsync();
        var copy = Directory.CreateDirectory(all.PathOf("new")).FullName;
        foreach (var file in Directory.GetFiles(all.PathOf("old"))) await File.WriteAllTextAsync($"{copy}/{Path.GetFileName(file)}", "");

        Directory.Delete(all.PathOf("current"));
        Directory.CreateSymbolicLink(all.PathOf("current"), copy);

        await app.UntilHealthAsync(Unhealthy, "was deleted or moved");
    }

    [Fact]
    public async Task A_sync_fails_although_a_new_file_has_the_name_of_the_deleted_one()
    {
        await using var all = new Instances();
        using var disk = LinuxDisk.OpenDirectory(all.PathOf("a"));
        disk.ChecksFiles = true;
        using var file = disk.Create("log", 1);
        file.SyncData();

        File.Delete(disk.PathOf("log"));
        disk.Create("log", 1).Dispose();

        Assert.Throws<DiskSyncException>(file.SyncData);
    }

    [Fact]
    public async Task An_open_file_has_the_identity_of_its_path_until_it_is_replaced()
    {
        await using var all = new Instances();
        var path = Path.Combine(Directory.CreateDirectory(all.PathOf("a")).FullName, "Protokoll-ä");
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
        var open = Assert.NotNull(FileIdentity.Of(file));
        Assert.Equal(open, FileIdentity.Of(path));

        File.Delete(path);
        Assert.Null(FileIdentity.Of(path));

        await File.WriteAllTextAsync(path, "");
        Assert.NotEqual(open, Assert.NotNull(FileIdentity.Of(path)));
    }

    [Fact]
    public async Task Only_an_empty_node_that_joins_nobody_says_that_it_has_started_a_new_cluster()
    {
        await using var all = new Instances();
        var first = await all.StartAsync("a");
        await first.UntilHealthAsync(Healthy);
        await first.StopAsync();
        var again = await all.StartAsync("a");
        var second = await all.StartAsync("b", $"SWIM_SEEDS=127.0.0.1:{again.Node.GrpcPort}");
        await Instance.UntilTogetherAsync(again, second);

        Assert.Contains($"started a new cluster, since {all.PathOf("a")} had no data", Assert.Single(first.Lines(Founded)));
        Assert.Empty(again.Lines(Founded));
        Assert.Empty(second.Lines(Founded));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_first_instance_that_waits_for_its_seeds_says_how_to_bootstrap()
    {
        using var nobody = new Socket(SocketType.Stream, ProtocolType.Tcp);
        nobody.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var all = new Instances();
        var app = await all.StartAsync("a", $"SWIM_SEEDS={nobody.LocalEndPoint}");

        var health = await app.UntilHealthAsync(Unhealthy, "set Swim:Node:Bootstrap");
        await Instance.UntilAsync("it is logged", () => app.Lines(NotJoined).Count > 0);
        Assert.Equal([health], app.Lines(NotJoined));
        await app.StopAsync();

        var first = await all.StartAsync("a", $"SWIM_SEEDS={nobody.LocalEndPoint}", "Swim:Node:Bootstrap=true");
        await first.RunJobAsync();
        Assert.Single(first.Lines(Founded));
    }

    [Fact]
    public async Task Only_the_last_ephemeral_instance_says_how_many_open_jobs_are_lost()
    {
        await using var all = new Instances();
        var first = await all.StartAsync("a", "SWIM_EPHEMERAL=true");
        var last = await all.StartAsync("b", "SWIM_EPHEMERAL=true", $"SWIM_SEEDS=127.0.0.1:{first.Node.GrpcPort}");
        await Instance.UntilTogetherAsync(first, last);
        await Task.WhenAll(first.RunJobAsync(), first.StoreJobAsync(), first.StoreJobAsync());

        await first.StopAsync();
        await last.StopAsync();

        Assert.Empty(first.Lines(JobsLost));
        Assert.StartsWith("2 open jobs are lost", Assert.Single(last.Lines(JobsLost)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Jobs_are_also_lost_where_the_other_ephemeral_member_is_dead()
    {
        await using var all = new Instances();
        var last = await all.StartAsync("a", "SWIM_EPHEMERAL=true", "shutdownTimeoutSeconds=2", "Swim:Worker:DrainTimeout=0s");
        var dead = await all.StartAsync("b", "SWIM_EPHEMERAL=true", $"SWIM_SEEDS=127.0.0.1:{last.Node.GrpcPort}");
        await Instance.UntilTogetherAsync(last, dead);
        await Task.WhenAll(last.StoreJobAsync(), last.StoreJobAsync());
        await dead.Node.StopAsync();
        await Instance.UntilTogetherAsync(last);

        await last.StopAsync();

        Assert.StartsWith("2 open jobs are lost", Assert.Single(last.Lines(JobsLost)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_directory_in_memory_must_be_chosen_and_an_existing_one_opens_degraded()
    {
        await using var all = new Instances(parent: "/dev/shm");

        var rejection = await Assert.ThrowsAsync<DiskException>(() => all.StartAsync("a"));
        Assert.Matches(@"in memory.*\(tmpfs\).*Swim:Node:Data.*Swim:Node:Ephemeral.*Swim:Node:AllowUnsafeStorage", rejection.Message);
        Assert.False(Directory.Exists(all.PathOf("a")));
        string[] choices = ["SWIM_EPHEMERAL=true", "environment=Development", "Swim:Node:AllowUnsafeStorage=true"];
        foreach (var (index, choice) in choices.Index())
        {
            var chosen = await all.StartAsync($"{index}", choice);
            await chosen.UntilHealthAsync(Healthy);
            await chosen.StopAsync();
        }

        var existing = await all.StartAsync("2");
        await existing.UntilHealthAsync(Degraded, "(tmpfs)");
        Assert.Contains("(tmpfs)", (await existing.Client.StatusAsync()).Warning);
    }

    [Theory]
    [InlineData("overlay", false, "without a volume")]
    [InlineData("overlay", true, null)]
    [InlineData("nfs4", true, "network")]
    [InlineData("ext4", false, null)]
    public void An_ephemeral_node_may_lose_its_directory_but_not_share_it(string kind, bool isEphemeral, string? problem) =>
        Assert.Matches(problem ?? "^$", DataDirectoryCheck.ProblemOf(kind, isEphemeral) ?? "");

    [Theory]
    [InlineData("SWIM_DATA=", "Swim:Node:Data is required outside")]
    [InlineData("Swim:Node:RequireLocalDisk=true", "Swim:Node:RequireLocalDisk is no longer a setting")]
    [InlineData("Swim:Node:StrictLookups=true", "Swim:Node:StrictLookups is no longer a setting")]
    [InlineData("SWIM_DEMOTE_UNREACHABLE=false", "SWIM_DEMOTE_UNREACHABLE is no longer a setting")]
    [InlineData("SWIM_REQUIRE_LOCAL_DISK=true", "set Swim:Node:AllowUnsafeStorage")]
    public async Task A_missing_directory_or_a_removed_setting_stops_the_start(string setting, string error)
    {
        await using var all = new Instances();
        Assert.Contains(error, (await Assert.ThrowsAsync<OptionsValidationException>(() => all.StartAsync("a", setting))).Message);
    }
}
