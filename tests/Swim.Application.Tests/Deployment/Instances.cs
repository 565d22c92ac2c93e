using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Node;

namespace Swim.Application.Tests.Deployment;

/// <summary>Applications with real nodes, whose directories outlive them.</summary>
internal sealed class Instances(Action<SwimBuilder, IConfiguration>? add = null, string? parent = null) : IAsyncDisposable
{
    private readonly DirectoryInfo _root =
        Directory.CreateDirectory(Path.Combine(parent ?? Path.GetTempPath(), $"swim-{Guid.NewGuid():N}"));
    private readonly ConcurrentQueue<Instance> _all = new();

    public string PathOf(string name) => Path.Combine(_root.FullName, name);

    public async Task<Instance> StartAsync(string directory, params string[] settings)
    {
        var log = new KeptLines();
        var builder = Host.CreateEmptyApplicationBuilder(new()
        {
            Args = [$"SWIM_DATA={PathOf(directory)}", "SWIM_GRPC_PORT=0", "SWIM_CHECKPOINT_MIB=1", .. settings],
        });
        builder.Logging.AddProvider(log);
        var swim = builder.Services.AddSingleton<Journal>().AddSwimNode().AddTasks<Mailer>();
        add?.Invoke(swim, builder.Configuration);
        var host = builder.Build();
        var instance = new Instance(host, log);
        _all.Enqueue(instance);
        await host.StartAsync();
        return instance;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var instance in _all) await instance.StopAsync();
        _root.Delete(recursive: true);
        // A node that fails sets it.
        Environment.ExitCode = 0;
    }
}
