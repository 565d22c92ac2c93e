using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.EntityFrameworkCore;
using Swim.Node;

namespace Swim.Benchmarks.Survivor;

/// <summary>An application that is a node, with an outbox in SQLite.</summary>
internal sealed class Instance(IHost host) : IAsyncDisposable
{
    public SwimClient Client => host.Services.GetRequiredService<SwimClient>();

    public static async Task<Instance> StartAsync(string directory, params string[] seeds)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Node:AllowUnsafeStorage"] = "true";
        builder.Services.AddSingleton(Channel.CreateUnbounded<bool>());
        builder.Services.AddDbContext<Database>(db => db.UseSqlite($"Data Source={directory}.db"));
        builder.Services.AddSwimNode(node =>
        {
            node.Data = directory;
            node.GrpcPort = 0;
            node.Seeds = seeds.Length > 0 ? seeds : null;
        }).AddTasks<Jobs>().AddOutbox<Database>();
        var host = builder.Build();
        using var scope = host.Services.CreateScope();
        await scope.ServiceProvider.GetRequiredService<Database>().Database.EnsureCreatedAsync();
        await host.StartAsync();
        return new Instance(host);
    }

    /// <summary>Saves a job in the outbox, and waits until its handler runs.</summary>
    public async Task RunFromOutboxAsync()
    {
        using var scope = host.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<Database>();
        db.Enqueue<Jobs>(jobs => jobs.Ring());
        await db.SaveChangesAsync();
        await host.Services.GetRequiredService<Channel<bool>>().Reader.ReadAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    internal sealed class Jobs(Channel<bool> bell)
    {
        [SwimTask("survivor:ring")]
        public void Ring() => bell.Writer.TryWrite(true);

        [SwimTask("survivor:count")]
        public int Count() => bell.Reader.Count;
    }

    internal sealed class Database(DbContextOptions<Database> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox();
    }
}
