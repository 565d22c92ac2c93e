using System.Collections.Frozen;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Embedding;

/// <summary>
/// A temporary node that serves an application's startup calls while the build runs the application to generate its OpenAPI document. It
/// starts on the first call, runs no tasks, and ignores the application's settings, so that it can't touch real data or join a real
/// cluster.
/// </summary>
internal sealed class BuildNode(HandlerTable handlers, ILoggerFactory loggers, CancellationToken applicationStarted)
{
    private readonly Lock _lock = new();
    private Task<NodeHost>? _starting;
    private Task? _stopping;

    /// <summary>The node's data directory, or null if nothing has called the node.</summary>
    public DirectoryInfo? Data { get; private set; }

    public CallInvoker InvokerFor(CancellationToken closed)
    {
        lock (_lock)
        {
            // The build doesn't wait for later calls, so there is no reason to acknowledge jobs that will be discarded.
            if (applicationStarted.IsCancellationRequested || _stopping is not null) return new NoNodeInvoker(NoNodeInvoker.InBuild);
            var starting = _starting ??= Task.Run(StartAsync, CancellationToken.None);
            var reason = $"The build's temporary node has not started. {starting.Exception?.InnerException?.Message}".TrimEnd();
            return Local() ?? new WaitingInvoker(starting, Local, reason, closed);

            CallInvoker? Local() => starting.IsCompletedSuccessfully ? new LocalInvoker(starting.Result.Parts, closed) : null;
        }
    }

    public Task StopAsync()
    {
        lock (_lock) return _stopping ??= _starting is { } starting ? DeleteAsync(starting) : Task.CompletedTask;
    }

    private async Task<NodeHost> StartAsync()
    {
        NodeLogging.BeforeStart(loggers).UsingBuildNode();
        Data = Directory.CreateTempSubdirectory("swim-build-");
        // The generator may exit without disposing of the application's host.
        AppDomain.CurrentDomain.ProcessExit += OnProcessExit;
        var options = new NodeOptions
        {
            DataDirectory = Data.FullName,
            AllowUnsafeStorage = true,
            Cluster = Data.Name,
            GrpcPort = 0,
            HttpPort = 0,
            UdpPort = 0,
            Slots = 0,
            ApplicationTools = handlers.Names.ToFrozenSet(),
        };
        return await NodeHost.StartAsync(options, NullLoggerFactory.Instance, CancellationToken.None).ConfigureAwait(false);
    }

    private void OnProcessExit(object? sender, EventArgs args) => StopAsync().GetAwaiter().GetResult();

    private async Task DeleteAsync(Task<NodeHost> starting)
    {
        await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (starting.IsCompletedSuccessfully) await (await starting.ConfigureAwait(false)).StopAsync().ConfigureAwait(false);
        try
        {
            Data?.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A leftover temporary directory must not fail the build.
        }

        AppDomain.CurrentDomain.ProcessExit -= OnProcessExit;
    }
}
