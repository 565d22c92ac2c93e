using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Node;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

public sealed class StartTests
{
    [Fact]
    public async Task All_that_is_wrong_with_handlers_stops_the_start_and_is_named()
    {
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => TestApp.NodeAsync(static swim => swim
            .AddTasks<Needy>().AddTasks<StartTests>().Configure(static options => options.Slots = 0)
            .AddTask("a:twice", static () => 1).AddTask("nopool", static () => 1).AddTask("http:mine", static () => 1)
            .AddTask("a:time", static () => 1, attempts: 0, timeout: "30")
            .AddTask("a:service", static (IDisposable service) => 1).AddTask("a:two", static (int one, IHostEnvironment other) => 1)));

        string[] named =
        [
            "Needy cannot be created", "IFormatProvider", "StartTests has no method", "Slots (0)", "Needy.Run and AddTask(\"a:twice\")",
            "'nopool' cannot", "'http:mine' cannot", "Attempts (0)", "Timeout '30'", "IDisposable cannot be read",
            "'other' is a service", "Needy.Forget: nobody can wait",
        ];
        Assert.All(named, text => Assert.Contains(text, refusal.Message));
    }

    [Fact]
    public async Task Wrong_settings_stop_the_start_and_are_named()
    {
        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(
            () => TestApp.NodeAsync(static _ => { }, null, "Swim:Node:Seedz=a", "SWIM_RETENTION=long", "Swim:Node:Seeds:0=a:b"));

        Assert.All(
            ["Did you mean 'Seeds'?", "SWIM_RETENTION 'long'", "Swim:Node:Seeds 'a:b'"], text => Assert.Contains(text, refusal.Message));
        Assert.Throws<InvalidOperationException>(static () => new ServiceCollection().AddSwimNode().Services.AddSwimWorker());
    }

    [Fact]
    public async Task The_api_is_not_served_without_a_decision_on_access()
    {
        var refusal =
            await Assert.ThrowsAsync<InvalidOperationException>(() => TestApp.NodeAsync(static _ => { }, static web => web.MapSwim()));

        Assert.Contains("RequireAuthorization", refusal.Message);
    }

    [Fact]
    public async Task The_policy_of_the_application_guards_page_and_api()
    {
        await using var app = await TestApp.NodeAsync(
            static swim => swim.Services.AddAuthorization().AddAuthentication().AddBearerToken(),
            static web => web.MapGroup("/admin").RequireAuthorization(static policy => policy.RequireRole("admin")).MapSwim());
        using var http = new HttpClient { BaseAddress = new Uri(app.Web.Urls.Single()) };

        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/admin/swim")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/admin/swim/v1/workflows")).StatusCode);
    }

    [Fact]
    public async Task Page_and_api_work_below_a_prefix()
    {
        await using var app = await TestApp.NodeAsync(
            static swim => swim.AddTask("a:b", static () => 42), static web => web.MapSwim("/{team}/jobs").AllowAnonymous());
        using var http = new HttpClient { BaseAddress = new Uri(app.Web.Urls.Single()) };
        await app.RunAsync("a:b");

        var document = new StringContent("name: <b>\n" + TestApp.One("a:b"), Encoding.UTF8, "application/yaml");
        var place = (await http.PostAsync("/x/jobs/v1/workflows", document)).Headers.Location;

        Assert.Contains("WORKFLOW_STATE_SUCCEEDED", await http.GetStringAsync($"{place}?wait_ms=30000"));
        Assert.Contains("\"42\"", await http.GetStringAsync($"{place}/logs?task_id=t"));
        Assert.Contains("<strong>&lt;b&gt;</strong>", await http.GetStringAsync("/x/jobs"));
        Assert.Contains("\"url\": \"/x/jobs\"", await http.GetStringAsync("/x/jobs/openapi.json"));
        Assert.Equal("application/problem+json", (await http.GetAsync("/x/jobs/v1/workflows/7")).Content.Headers.ContentType?.MediaType);
        Assert.Equal(HealthStatus.Healthy,
            (await app.Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim"].Status);
    }

    [Fact]
    public async Task The_health_check_says_why_the_node_is_not_ready()
    {
        using var silent = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var app = await TestApp.NodeAsync(static _ => { }, null, $"ConnectionStrings:swim={silent.LocalEndpoint}");

        var health = (await app.Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim"];

        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("none of its seeds has answered", health.Description);
    }

    [Fact]
    public async Task An_open_watch_does_not_keep_the_application_from_stopping()
    {
        await using var app = await TestApp.NodeAsync(
            static swim => swim.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = 2 * TestApp.Patience),
            static web => web.MapSwim().AllowAnonymous());
        using var http = new HttpClient { BaseAddress = new Uri(app.Web.Urls.Single()) };
        var run = await app.Client.StartAsync(TestApp.One("nobody:serves"));
        await using var events = await http.GetStreamAsync($"/swim/v1/workflows/{run.Id}/watch");

        await app.Web.StopAsync().WaitAsync(TestApp.Patience);

        await Assert.ThrowsAnyAsync<IOException>(() => events.CopyToAsync(Stream.Null));
    }

    private sealed class Needy(IFormatProvider missing)
    {
        [SwimTask("a:twice")]
        public string? Run() => missing.ToString();

        [SwimTask("a:forget")]
        public async void Forget() => await Task.Yield();
    }
}
