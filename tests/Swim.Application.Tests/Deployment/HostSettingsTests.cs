using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Node.Configuration;
using Swim.Node.Embedding;
using Swim.Node.Platform;

namespace Swim.Application.Tests.Deployment;

/// <summary>The settings that depend on the hosting platform. These tests start nothing.</summary>
public sealed class HostSettingsTests
{
    private static readonly string First = new string('B', 42) + "A=", Second = new string('C', 42) + "A=";

    // An asterisk marks an interface with a gateway.
    [Theory]
    [InlineData("169.254.7.2* 10.0.0.5", "10.0.0.5")]
    [InlineData("169.254.7.2 172.17.0.1 10.0.0.5*", "10.0.0.5")]
    [InlineData("192.168.0.2 10.0.0.5*", "192.168.0.2")]
    [InlineData("169.254.7.2", "169.254.7.2")]
    public void A_link_local_address_is_the_last_choice(string addresses, string expected) => Assert.Equal(
        IPAddress.Parse(expected),
        AdvertisedHost.Choose([.. addresses.Split(' ').Select(static text => (IPAddress.Parse(text.TrimEnd('*')), text.EndsWith('*')))]));

    [Theory]
    [InlineData("fuse", true), InlineData("fuse.blobfuse2", true), InlineData("fuse.fuse-overlayfs", false), InlineData("ext4", false)]
    public void Any_persistent_fuse_mount_may_be_shared(string kind, bool isShared) => Assert.Equal(isShared, FileSystems.IsShared(kind));

    [Theory]
    [InlineData("", 8, 30)]
    [InlineData("WEBSITE_INSTANCE_ID=a", 2, 5)]
    [InlineData("WEBSITE_INSTANCE_ID=a WEBSITES_CONTAINER_STOP_TIME_LIMIT=1800", 8, 30)]
    [InlineData("WEBSITE_INSTANCE_ID=a WEBSITES_CONTAINER_STOP_TIME_LIMIT=0", 0, 1)]
    [InlineData("WEBSITE_INSTANCE_ID=a DrainTimeout=0:0:20", 20, 5)]
    [InlineData("WEBSITE_INSTANCE_ID=a APP_POOL_ID=shop", 7, 10)]
    [InlineData("APP_POOL_ID=shop DrainTimeout=0:0:20", 20, 30)]
    [InlineData("APP_POOL_ID=shop PlatformStopTimeout=0:0:25", 8, 25)]
    public void Shutdown_fits_the_platform(string settings, int drainSeconds, int limitSeconds)
    {
        IConfiguration configuration = new ConfigurationBuilder().AddCommandLine(settings.Split(' ')).Build();
        using var services = new ServiceCollection().AddSingleton(configuration).Configure<SwimWorkerOptions>(configuration)
            .AddSwimWorker().Services.BuildServiceProvider();

        var worker = services.GetRequiredService<IOptions<SwimWorkerOptions>>().Value;

        Assert.Equal(drainSeconds, worker.DrainTimeout.TotalSeconds);
        Assert.Equal(limitSeconds, ShutdownTimes.Limit(new HostOptions(), worker).TotalSeconds);
        if (settings.EndsWith("APP_POOL_ID=shop", StringComparison.Ordinal))
            Assert.Equal(120, ShutdownTimes.Limit(new() { ShutdownTimeout = TimeSpan.FromMinutes(2) }, worker).TotalSeconds);
    }

    [Theory]
    [InlineData(null, false, HealthStatus.Unhealthy)]
    [InlineData(null, true, HealthStatus.Degraded)]
    [InlineData(HealthStatus.Degraded, false, HealthStatus.Degraded)]
    public async Task A_disconnected_worker_reports_the_chosen_status(HealthStatus? option, bool editsRegistration, HealthStatus expected)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSwimWorker().AddTask("mail:send", static () => 1).Configure(worker => worker.HealthFailureStatus = option);
        if (editsRegistration)
            builder.Services.Configure<HealthCheckServiceOptions>(health => health.Registrations.Single().FailureStatus = expected);
        using var host = builder.Build();

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("swim"));

        Assert.Equal(expected, report.Entries["swim"].Status);
    }

    [Theory]
    [InlineData("<1>,<2>"), InlineData(" <1> ; <2>, "), InlineData("\uFEFF# current, then old\r\n<1>\r\n\r\n<2>\r\n")]
    public void Keys_are_a_list_or_the_content_of_a_keys_file(string layout)
    {
        var ring = ClusterKeys.Read(new NodeOptions { Keys = layout.Replace("<1>", First).Replace("<2>", Second) })!;

        Assert.Equal([First, Second], ring.Keys.Select(static key => Convert.ToBase64String(key.Secret)));
    }

    [Fact]
    public void Keys_reach_neither_messages_nor_workflows()
    {
        var options = new NodeOptions { Keys = $"{First},{First[4..]}", Tls = TlsMode.On, Secrets = "env:Swim__" };

        var text = string.Join(' ', options.Validate()) + options;

        Assert.Contains("--keys entry 2", text);
        Assert.Contains("would give workflows the cluster's keys", text);
        Assert.DoesNotContain(First[..8], text);
    }

    [Fact]
    public void A_node_without_ports_can_be_neither_standalone_nor_have_seeds()
    {
        var errors = new List<string>();

        NodeSettings.Read(new Dictionary<string, string> { ["--no-ports"] = "", ["--seeds"] = "peer" }, static _ => null, errors);

        Assert.Collection(errors, first => Assert.Contains("standalone", first), second => Assert.StartsWith("--seeds needs", second));
    }
}
