using Microsoft.EntityFrameworkCore;
using Swim.EntityFrameworkCore;

namespace Shop;

internal sealed record Order(Guid Id, string Email, string Item, string Card, decimal Amount)
{
    public const string Placed = "placed";

    public string State { get; set; } = Placed;
}

/// <summary>The application's own database. Swim needs none, but the outbox lives here.</summary>
internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddSwimOutbox();
        modelBuilder.AddSwimMembers();
    }
}
