using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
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

    public OutboxApplication(IServiceProvider services)
    {
        _services = services;
        Running.Add(this, [.. services.GetServices<OutboxSetup>().Select(static setup => setup.Context)]);
    }

    public RelayDirectory Relays { get; } = new();

    /// <summary>It is made at its first use, because reading the options of the client may start the node.</summary>
    public OutboxWriter Writer => field ??= new OutboxWriter(_services, Relays);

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
}
