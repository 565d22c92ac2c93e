using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Node.Startup;

/// <summary>
/// Creates the web server inside a node. Only <see cref="Configuration.NodeOptions"/> configures it: it doesn't read or watch
/// appsettings.json, and it ignores the ASPNETCORE_ and DOTNET_ variables. It also leaves signals to the hosting program, of which the node
/// may be only one part.
/// </summary>
internal static class WebHosting
{
    public static WebApplicationBuilder Create()
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ApplicationName = "swim", ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>().AddSingleton<IStartupFilter, NoRequestMetrics>();
        return builder;
    }

    /// <summary>Returns the ports of a node's server that has started, or zeros if the node has no ports.</summary>
    public static (int Grpc, int Http) PortsOf(WebApplication web)
    {
        var ports = web.Urls.Select(static url => new Uri(url).Port).ToList();
        return ports.Count == 0 ? (0, 0) : (ports[0], ports[1]);
    }

    // Turns off ASP.NET Core's request metrics. Listeners select meters by name, so the long-lived streams between nodes would count as
    // slow requests of the application.
    private sealed class NoRequestMetrics : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(static serve => context =>
        {
            context.Features.Get<IHttpMetricsTagsFeature>()?.MetricsDisabled = true;
            return serve(context);
        }));
    }

    // The default lifetime handles SIGINT, SIGTERM and SIGQUIT, so those signals would no longer end the process.
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
