using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.EntityFrameworkCore.Ownership;
using Swim.EntityFrameworkCore.Relaying;
using Swim.EntityFrameworkCore.Writing;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// The outbox services of one application that has called <c>AddOutbox</c>: its writer, its relays and its view of the cluster. Running
/// applications are also registered in a static table. That is how a context finds them if it was created with <c>new</c> or is configured
/// only in <c>OnConfiguring</c>, because EF Core gives such a context no application services.
/// </summary>
internal sealed class OutboxApplication : IHostedService, IDisposable
{
    private static readonly ConditionalWeakTable<OutboxApplication, List<Type>> Running = [];

    private readonly IServiceProvider _services;
    private readonly List<Type> _contextTypes;
    private readonly Lazy<ClusterViewCache> _cluster;

    public OutboxApplication(IServiceProvider services)
    {
        _services = services;
        _contextTypes = [.. services.GetServices<OutboxSetup>().Select(static setup => setup.Context)];
        _cluster = new Lazy<ClusterViewCache>(() => new ClusterViewCache(services));
        Running.Add(this, _contextTypes);
    }

    public RelayDirectory Relays { get; } = new();

    public ClusterViewCache Cluster => _cluster.Value;

    public OutboxWriter Writer => field ??= new OutboxWriter(_services, Relays) { TagFor = TagFor };

    // A tool without a host would have to guess its environment, and no relay would take rows that have the wrong tag.
    private bool KnowsItsCluster => Cluster.View.HasNode || _services.GetService<IHostEnvironment>() is not null;

    /// <summary>
    /// Returns the writer of the running application that relays this type of context, or null. If there are several, the application that
    /// relays the context's database is preferred.
    /// </summary>
    public static OutboxWriter? WriterFor(DbContext db)
    {
        var candidates = Running.Where(entry => entry.Value.Exists(type => type.IsInstanceOfType(db))).Select(static entry => entry.Key)
            .ToList();
        var database = DatabaseName.Of(db);
        return candidates.FindAll(application => application.Relays.Contains(database)) is [var owner]
            ? owner.Writer
            : candidates.FirstOrDefault()?.Writer.ForUnrelatedContext();
    }

    // This is a hosted service only to be created early. A host creates all its services before it starts any, so even the first service
    // can enqueue.
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => Running.Remove(this);

    // Rows of a context without a relay get no tag, because another program relays them, and its cluster isn't known here.
    private RowTag? TagFor(DbContext db) =>
        KnowsItsCluster && _contextTypes.Exists(type => type.IsInstanceOfType(db)) ? Cluster.View.Tag : null;
}
