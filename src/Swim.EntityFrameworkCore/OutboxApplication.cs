using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.EntityFrameworkCore.Ownership;
using Swim.EntityFrameworkCore.Relaying;
using Swim.EntityFrameworkCore.Writing;

namespace Swim.EntityFrameworkCore;

/// <summary>
/// An application that has called <c>AddOutbox</c>. A context that does not know the application's services finds it here, since EF Core
/// gives them neither to one that is made with <c>new</c> nor to one with only <c>OnConfiguring</c>.
/// </summary>
internal sealed class OutboxApplication : IHostedService, IDisposable
{
    private static readonly ConditionalWeakTable<OutboxApplication, List<Type>> Running = [];

    private readonly IServiceProvider _services;
    private readonly List<Type> _contexts;
    private readonly Lazy<ClusterWatch> _cluster;

    public OutboxApplication(IServiceProvider services)
    {
        _services = services;
        _contexts = [.. services.GetServices<OutboxSetup>().Select(static setup => setup.Context)];
        _cluster = new Lazy<ClusterWatch>(() => new ClusterWatch(services));
        Running.Add(this, _contexts);
    }

    public RelayDirectory Relays { get; } = new();

    public ClusterWatch Cluster => _cluster.Value;

    public OutboxWriter Writer => field ??= new OutboxWriter(_services, Relays) { TagFor = TagFor };

    // A tool without a host would have to guess its environment, and a wrong guess would strand its rows.
    private bool KnowsItsPlace => Cluster.View.HasNode || _services.GetService<IHostEnvironment>() is not null;

    /// <summary>Gives the writer of the application that relays such contexts. Among several, the database decides.</summary>
    public static OutboxWriter? WriterFor(DbContext db)
    {
        var all = Running.Where(one => one.Value.Exists(type => type.IsInstanceOfType(db))).Select(static one => one.Key).ToList();
        var database = DatabaseName.Of(db);
        return all.FindAll(one => one.Relays.Has(database)) is [var relaying] ? relaying.Writer : all.FirstOrDefault()?.Writer.Borrowed();
    }

    // A host creates all its services before it starts one, so the first of them can enqueue.
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => Running.Remove(this);

    // The rows of a context without a relay are left to another program, whose cluster is not known here.
    private RowTag? TagFor(DbContext db) => KnowsItsPlace && _contexts.Exists(type => type.IsInstanceOfType(db)) ? Cluster.View.Tag : null;
}
