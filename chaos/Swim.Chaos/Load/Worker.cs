using Microsoft.Extensions.Hosting;
using Swim.Client;

namespace Swim.Chaos;

/// <summary>An external worker, until SIGTERM. It connects to the first of the servers that answers.</summary>
internal static class Worker
{
    public const string Tool = "chaos:effect";

    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(300);

    public static async Task RunAsync(IReadOnlyList<ServerAddress> servers)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSwimWorker([.. servers.Select(static server => server.ToString())]).AddTask(Tool, TakeAsync, attempts: 3);
        using var host = builder.Build();
        await host.RunAsync().ConfigureAwait(false);
    }

    // It goes on after its effect, so that faults come between the effect and the answer.
    private static async Task<string> TakeAsync(string tag, string folder, TaskContext task)
    {
        Sink.Take(folder, task.Attempt, task.IdempotencyKey);
        await Task.Delay(Work, task.CancellationToken).ConfigureAwait(false);
        return $"{tag} done";
    }
}
