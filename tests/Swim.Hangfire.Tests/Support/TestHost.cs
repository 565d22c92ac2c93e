using System.Collections.Concurrent;
using Hangfire.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node;

// Hangfire keeps its storage, activator and filters in static properties.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace Swim.Hangfire.Tests.Support;

/// <summary>A web application in this process, with a temporary data directory and ports of its own.</summary>
public sealed class TestHost : IAsyncDisposable, ILoggerProvider
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-hangfire-");

    public WebApplication Web { get; private set; } = null!;

    public ConcurrentQueue<(int Id, string Text)> Log { get; } = new();

    public string DataDirectory => _data.FullName;

    public IBackgroundJobClient Jobs => Get<IBackgroundJobClient>();

    public IRecurringJobManager Recurring => Get<IRecurringJobManager>();

    public JobStorage Storage => Get<JobStorage>();

    public IMonitoringApi Monitor => Storage.GetMonitoringApi();

    public SwimClient Swim => Get<SwimClient>();

    /// <summary>Builds an application without starting it. Settings have the form <c>Swim:Node:Tls=On</c>.</summary>
    public static TestHost Build(Action<IServiceCollection> add, params string[] settings)
    {
        // An earlier test may have left its storage behind.
        JobStorage.Current = null;
        var host = new TestHost();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddCommandLine(
            [$"Swim:Node:Data={host.DataDirectory}", "Swim:Node:GrpcPort=0", "Swim:Node:CheckpointMib=4", .. settings]);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(host);
        add(builder.Services.AddRouting());
        host.Web = builder.Build();
        return host;
    }

    /// <summary>Starts a single instance that allows the jobs of this assembly and serves the default queue.</summary>
    public static Task<TestHost> NodeAsync(Action<SwimBuilder>? add = null, Action<WebApplication>? map = null, params string[] settings)
    {
        var host = Build(
            services =>
            {
                var swim = services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<TestHost>().Serve());
                add?.Invoke(swim);
            },
            settings);
        map?.Invoke(host.Web);
        return host.StartAsync();
    }

    /// <summary>Starts the application, or disposes of it if that fails.</summary>
    public async Task<TestHost> StartAsync()
    {
        try
        {
            await Web.StartAsync();
            return this;
        }
        catch
        {
            await Web.DisposeAsync();
            _data.Delete(recursive: true);
            throw;
        }
    }

    public T Get<T>()
        where T : notnull => Web.Services.GetRequiredService<T>();

    public string? StateOf(string id)
    {
        using var connection = Storage.GetConnection();
        return connection.GetStateData(id)?.Name;
    }

    public Task WaitForStateAsync(string id, string state) => Wait.UntilAsync(
        () => StateOf(id) == state,
        () => $"Job {id} is {StateOf(id)}, not {state}. The log ends with:\n{string.Join('\n', Log.TakeLast(10))}");

    public async ValueTask DisposeAsync()
    {
        await Web.StopAsync();
        await Web.DisposeAsync();
        _data.Delete(recursive: true);
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => new Recorder(Log);

    void IDisposable.Dispose()
    {
    }

    private sealed class Recorder(ConcurrentQueue<(int Id, string Text)> log) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Enqueue((eventId.Id, $"{formatter(state, exception)} {exception}".TrimEnd()));
    }
}
