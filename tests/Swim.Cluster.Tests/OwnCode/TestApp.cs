using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Node;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>An application with handlers: a node, or a worker of other nodes.</summary>
internal sealed class TestApp : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-app-");

    public WebApplication Web { get; private set; } = null!;

    public SwimClient Client => Web.Services.GetRequiredService<SwimClient>();

    public static Task<TestApp> NodeAsync(Action<SwimBuilder> add, Action<WebApplication>? map = null, params string[] settings) =>
        StartAsync(services => add(services.AddSwimNode(static node => node.GrpcPort = 0)), map, settings);

    public static Task<TestApp> WorkerAsync(Action<SwimBuilder> add, params ServerAddress[] servers) =>
        StartAsync(services => add(services.AddSwimWorker()), null, [$"ConnectionStrings:swim={string.Join(',', servers)}"]);

    /// <summary>A workflow of one task, whose ID is t.</summary>
    public static string One(string tool, string fields = "arguments: {}") => $"tasks: [{{ id: t, tool: '{tool}', {fields} }}]";

    public static async Task<V1.Task> EndOfAsync(WorkflowHandle run) => (await run.EndAsync().WaitAsync(Patience)).Tasks[0];

    public async Task<V1.Task> RunAsync(string tool, string fields = "arguments: {}") =>
        await EndOfAsync(await Client.StartAsync(One(tool, fields)));

    public async ValueTask DisposeAsync()
    {
        await Web.StopAsync();
        await Web.DisposeAsync();
        _data.Delete(recursive: true);
    }

    private static async Task<TestApp> StartAsync(Action<IServiceCollection> add, Action<WebApplication>? map, string[] settings)
    {
        var app = new TestApp();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddCommandLine([$"Swim:Node:Data={app._data.FullName}", "Swim:Node:CheckpointMib=4", .. settings]);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        add(builder.Services.AddRoutingCore());
        app.Web = builder.Build();
        map?.Invoke(app.Web);
        try
        {
            await app.Web.StartAsync();
            return app;
        }
        catch
        {
            await app.Web.DisposeAsync();
            app._data.Delete(recursive: true);
            throw;
        }
    }
}
