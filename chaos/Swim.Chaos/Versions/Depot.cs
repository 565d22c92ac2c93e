using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;

namespace Swim.Chaos;

/// <summary>Runs the steps of a parcel, and records them with the name of its worker.</summary>
internal sealed class Depot(Ledger ledger, string worker)
{
    /// <summary>Serves one version of the method and its steps, until SIGTERM.</summary>
    public async Task ServeAsync(string server, int version)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        var swim = builder.Services.AddSingleton(this).AddSwimWorker([server]).AddTasks<Depot>();
        if (version == 1) swim.AddWorkflows<OldParcel>();
        else swim.AddWorkflows<NewParcel>();
        using var host = builder.Build();
        await host.RunAsync().ConfigureAwait(false);
    }

    [SwimTask("depot:record")]
    public Task RecordAsync(string parcel, string kind, TaskContext task = null!)
    {
        ledger.Add(new LedgerEntry(parcel, kind, task.IdempotencyKey, worker));
        return Task.Delay(TimeSpan.FromMilliseconds(50), task.CancellationToken);
    }
}
