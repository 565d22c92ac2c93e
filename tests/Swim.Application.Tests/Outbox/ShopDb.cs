using Microsoft.EntityFrameworkCore;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

public sealed class Order
{
    public int Id { get; set; }

    public string Item { get; set; } = "";
}

/// <summary>One run of a handler.</summary>
public sealed class Shipment
{
    public int Id { get; set; }

    public int OrderId { get; set; }

    public string Workflow { get; set; } = "";
}

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Shipment> Shipments => Set<Shipment>();

    public DbSet<SwimOutboxRow> Outbox => Set<SwimOutboxRow>();

    public static void Connect(DbContextOptionsBuilder options, string connection)
    {
        if (connection.StartsWith("Host=", StringComparison.Ordinal)) options.UseNpgsql(connection);
        else if (connection.StartsWith("Server=", StringComparison.Ordinal))
            options.UseMySql(connection, new MariaDbServerVersion(new Version(10, 11)));
        else options.UseSqlite(connection);
    }

    /// <summary>Without an application, so its commits wake no relay.</summary>
    public static ShopDb Open(string connection)
    {
        var options = new DbContextOptionsBuilder<ShopDb>();
        Connect(options, connection);
        return new ShopDb(options.Options);
    }

    /// <summary>Saves so many orders, each with its job; the caller has begun a transaction.</summary>
    public async Task OrderAsync(int count = 1, JobOptions? options = null)
    {
        var orders = Enumerable.Range(0, count).Select(static _ => new Order { Item = "book" }).ToList();
        AddRange(orders);
        await SaveChangesAsync();
        foreach (var order in orders) this.Enqueue<Shipping>(s => s.ShipAsync(order.Id, default!), options);
        await SaveChangesAsync();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox();
}

public sealed class Shipping(ShopDb db)
{
    // It fails for good if it runs before the commit.
    [SwimTask("shop:ship", Attempts = 1)]
    public async Task ShipAsync(int orderId, TaskContext task)
    {
        var order = await db.Orders.SingleAsync(one => one.Id == orderId);
        db.Add(new Shipment { OrderId = order.Id, Workflow = task.WorkflowId });
        await db.SaveChangesAsync();
    }
}
