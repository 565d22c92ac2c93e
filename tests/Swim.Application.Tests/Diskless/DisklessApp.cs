using System.Diagnostics;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Diskless;

/// <summary>A web application that is a worker. Its user is Zoë.</summary>
internal sealed class DisklessApp : IAsyncDisposable
{
    private readonly KeptLines _log = new();
    private bool _isStopped;

    public DisklessApp(ServerAddress[] servers, string token, Action<SwimBuilder>? add = null, params string[] settings)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddCommandLine([$"ConnectionStrings:swim={string.Join(',', servers)}", .. settings]);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(_log);
        builder.Services.AddRouting();
        var swim = builder.Services.AddSingleton<Journal>().AddSwimClient(options => options.Token = token).AddSwimWorker();
        add?.Invoke(swim);
        Web = builder.Build();
        Web.Use(static (http, next) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "Zoë")], "test"));
            return next(http);
        });
    }

    public WebApplication Web { get; }

    public HttpClient Http { get; } = new();

    public SwimClient Client => Web.Services.GetRequiredService<SwimClient>();

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        for (var begun = Stopwatch.GetTimestamp(); !await condition(); await Task.Delay(20))
            Assert.True(Stopwatch.GetElapsedTime(begun) < TestApp.Patience, "The condition didn't become true in time.");
    }

    public async Task StartAsync()
    {
        await Web.StartAsync();
        Http.BaseAddress = new Uri($"{Web.Urls.Single()}/swim/");
    }

    public string[] Logged(int eventId) => [.. _log.All.Where(line => line.Event == eventId).Select(static line => line.Text)];

    public Task<HealthReport> HealthAsync() => Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, true)) return;
        await Web.StopAsync();
        await Web.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await StopAsync();
        _log.Dispose();
    }
}
