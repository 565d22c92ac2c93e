using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Application.Tests.Outbox;
using Swim.EntityFrameworkCore;
using Swim.Node;

namespace Swim.Application.Tests.Deployment;

public sealed class SettingTests
{
    private const string Shared = "Swim:Node:Data=a Swim:Node:Slots=2 Swim:Worker:TotalSlots=3 Swim:Servers=a:1 Swim:CallTimeout=7s";

    [Theory]
    [InlineData("Swim:Worker:Pools:a:Slot=2", "Did you mean Swim:Worker:Pools:a:Slots?")]
    [InlineData("Swim:Worker:Pools:a=2", "Did you mean Swim:Worker:Pools:a:Slots?")]
    [InlineData("Swim:Worker:Pools:a:Rate=5/s", "[SwimTask]")]
    [InlineData("Swim:Worker:TotalSlot=2", "Did you mean Swim:Worker:TotalSlots?")]
    [InlineData("Swim:Worker:Xyzzy=2", "Use Slots, TotalSlots")]
    [InlineData("Swim:Worker:Tls=On", "Did you mean Swim:Node:Tls?")]
    [InlineData("Swim:Worker:Token=secret", "Swim:Client:Token")]
    [InlineData("Swim:Worker:Json:WriteIndented=true", "in code")]
    [InlineData("Swim:Node:TotalSlots=2", "Did you mean Swim:Worker:TotalSlots?")]
    [InlineData("swim:tls=On", "Did you mean Swim:Node:Tls?")]
    [InlineData("Swim:Data=secret", "Did you mean Swim:Node:Data?")]
    [InlineData("Swim:Retension=2d", "Did you mean Swim:Node:Retention?")]
    [InlineData("Swim:Slots=7777", "Did you mean Swim:Worker:Slots?")]
    [InlineData("Swim:Nodes:Data=a", "Did you mean Swim:Node:Data?")]
    [InlineData("Swim:Cluster:Seeds=a", "Did you mean Swim:Node:Seeds?")]
    [InlineData("Swim:Client:Tls=On", "Did you mean Swim:Node:Tls?")]
    [InlineData("SwimNode:Tls=On", "Did you mean Swim:Node:Tls?")]
    [InlineData("Swim.Worker:TotalSlots=2", "Did you mean Swim:Worker:TotalSlots?")]
    [InlineData("Swim:Client:CallTimeout=7s", "AddSwimClient(configuration.GetSection(\"Swim:Client\"))")]
    [InlineData("Swim:CallTimeout=7s", "AddSwimClient(configuration.GetSection(\"Swim\"))")]
    [InlineData("Swim:Client:CalTimeout=7s", "Did you mean Swim:Client:CallTimeout?")]
    [InlineData("Swim:Outbox:PolInterval=00:00:07", "Did you mean Swim:Outbox:PollInterval?")]
    [InlineData("Swim:Outbox:PollInterval=00:00:07", "bind the section")]
    public void A_setting_that_is_not_read_is_an_error_with_the_right_key(string setting, string advice)
    {
        var error = Assert.Single(Assert.Throws<OptionsValidationException>(() => Read(setting, AddNode)).Failures);

        Assert.StartsWith($"{setting.Split('=')[0]} isn't", error, StringComparison.OrdinalIgnoreCase);
        Assert.Contains(advice, error);
        Assert.DoesNotContain("secret", error);
    }

    [Fact]
    public void Empty_settings_and_those_of_the_application_are_allowed() => Assert.Empty(Read(
        "SWIM:NODE:RETENTION=2d Swim:Node:Pools=a.json SWIM_DATA=a Swim:Tls= Swim:Worker:Typo= Swim:Mode=a Swim:Workers=2 "
        + "Swim:Reports:Retention=2d Swim:Mail:Tls=On Swim:Mail:Host=a Swim:Outbox:Table=a Logging:Swim:LogLevel:Default=Debug",
        AddNode).Validate());

    [Fact]
    public void Sections_that_the_application_binds_are_allowed()
    {
        var settings = "Swim:Client:CallTimeout=00:00:07 Swim:Outbox:PollInterval=00:00:07 SwimNode:Tls=On SwimWorker:TotalSlots=3 "
            + "Swim:Worker:Capabilities:0=gpu Swim:Worker:Json:WriteIndented=true";

        var worker = Read(settings, static (services, all) => services
            .Configure<SwimClientOptions>(all.GetSection("Swim:Client")).Configure<SwimNodeOptions>(all.GetSection("SwimNode"))
            .Configure<SwimWorkerOptions>(all.GetSection("SwimWorker")).Configure<SwimWorkerOptions>(all.GetSection("Swim:Worker"))
            .AddSwimNode().AddOutbox<ShopDb>(all.GetSection("Swim:Outbox").Bind));

        Assert.Equal(("gpu", 3), (Assert.Single(worker.Capabilities), worker.TotalSlots));
    }

    [Fact]
    public void A_node_a_worker_and_a_tool_can_share_their_configuration()
    {
        Assert.Equal(3, Read(Shared, AddNode).TotalSlots);
        Assert.Equal(3, Read(Shared, static (services, all) => services.AddSwimClient(all.GetSection("Swim")).AddSwimWorker()).TotalSlots);
        Assert.Null(Read(Shared, static (services, all) => services.AddSwimClient(all.GetSection("Swim"))).TotalSlots);
    }

    [Fact]
    public void A_worker_does_not_fall_back_to_the_default_address_if_one_is_configured()
    {
        Assert.Throws<OptionsValidationException>(static () => Read("Swim:Servers=a:1", static (services, _) => services.AddSwimWorker()));
        Read("Swim:Servers=a:1", static (services, _) => services.AddSwimWorker("b:1"));
    }

    [Fact]
    public void The_worker_section_is_bound_and_code_overrides_it()
    {
        var worker = Read(
            "swim:worker:slots=3 Swim:Worker:TotalSlots=4 Swim:Worker:Capabilities=gpu,ssd "
            + "Swim:Worker:Application=shop Swim:Worker:DrainTimeout=20s Swim:Worker:PlatformStopTimeout=00:01:00 "
            + "Swim:Worker:HealthFailureStatus=degraded Swim:Worker:Pools:a:Slots=5 Swim:Worker:Pools:b:Slots=6",
            static (services, _) => services.Configure<SwimWorkerOptions>(static o => o.TotalSlots = 8)
                .AddSwimWorker().Configure(static o => o.Pools["b"].Slots = 7));

        Assert.Equal((3, 8, 5, 7), (worker.Slots, worker.TotalSlots, worker.Pools["a"].Slots, worker.Pools["b"].Slots));
        Assert.Equal(("shop", HealthStatus.Degraded), (worker.Application, worker.HealthFailureStatus));
        Assert.Equal((TimeSpan.FromSeconds(20), TimeSpan.FromMinutes(1)), (worker.DrainTimeout, worker.PlatformStopTimeout));
        Assert.Equal(["gpu", "ssd"], worker.Capabilities);
    }

    [Theory]
    [InlineData("DrainTimeout=5"), InlineData("DrainTimeout=2d"), InlineData("Slots=0"), InlineData("TotalSlots=many")]
    [InlineData("HealthFailureStatus=7"), InlineData("Capabilities=a/b"), InlineData("Pools:a:Slots=0")]
    public void An_invalid_value_is_an_error_that_names_its_key(string setting) => Assert.StartsWith(
        $"Swim:Worker:{setting.Split('=')[0]} ", Assert.Single(Read($"Swim:Worker:{setting}", AddNode).Validate()));

    [Fact]
    public void A_removed_setting_is_an_error_that_says_to_delete_it() => Assert.EndsWith(
        "Delete the setting.", Assert.Throws<OptionsValidationException>(() => Read("Swim:Worker:EnforceLimits=true", AddNode)).Message);

    [Theory, InlineData("Swim:Tls=On", "Swim:Node:Tls"), InlineData("Swim:Node:TotalSlots=2", "Swim:Worker:TotalSlots")]
    public async Task A_misplaced_setting_stops_the_application_before_its_node_starts(string setting, string key)
    {
        var data = Path.Combine(Path.GetTempPath(), $"swim-{Guid.NewGuid():N}");
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = [setting, $"Swim:Node:Data={data}", "Swim:Node:GrpcPort=0"] });
        builder.Services.AddSwimNode();
        using var host = builder.Build();

        Assert.Contains(key, (await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync())).Message);
        Assert.False(Directory.Exists(data));
    }

    private static void AddNode(IServiceCollection services, IConfiguration _) => services.AddSwimNode().AddOutbox<ShopDb>();

    private static SwimWorkerOptions Read(string settings, Action<IServiceCollection, IConfiguration> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = settings.Split(' ') });
        add(builder.Services, builder.Configuration);
        // The node isn't started, so it can't configure the client.
        var options = builder.Services.Where(static service => service.ImplementationFactory is not null
            && service.ServiceType == typeof(IConfigureOptions<SwimClientOptions>));
        foreach (var fromNode in options.ToList()) builder.Services.Remove(fromNode);
        using var host = builder.Build();
        var worker = host.Services.GetRequiredService<IOptions<SwimWorkerOptions>>().Value;
        Assert.NotNull(host.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value);
        return worker;
    }
}
