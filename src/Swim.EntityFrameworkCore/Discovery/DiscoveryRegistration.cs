using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.EntityFrameworkCore.Discovery;
using Swim.EntityFrameworkCore.Relaying;

namespace Swim.EntityFrameworkCore;

/// <summary>Lets the instances of an application find each other through its database. Manual: docs/guide/discovery.md.</summary>
public static class DiscoveryRegistration
{
    private const int NameLengthMax = 200;

    /// <summary>Adds the table of members to the model, and so to the next migration. Call it in <c>OnModelCreating</c>.</summary>
    public static ModelBuilder AddSwimMembers(this ModelBuilder model, string table = "SwimMembers", string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(model);
        var rows = model.Entity<SwimMembersRow>().ToTable(table, schema);
        rows.Property(static row => row.Id).ValueGeneratedNever();
        // The lengths are given because a convention of the application may limit all texts.
        rows.Property(static row => row.Scope).HasMaxLength(1_000);
        rows.Property(static row => row.Members).HasMaxLength(1 << 20);
        return model;
    }

    /// <summary>
    /// Makes one cluster of the instances that have the same database, <paramref name="name"/>, cluster name, environment and keys.
    /// Give each deployment its own name, such as <c>shop-production</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The application is no node.</exception>
    public static SwimBuilder DiscoverThrough<TContext>(this SwimBuilder swim, string name)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(swim);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, NameLengthMax, nameof(name));
        if (swim.Services.Any(static service => service.ServiceType == typeof(INodeLink) && service.ImplementationType == typeof(GrpcLink)))
            throw new InvalidOperationException("DiscoverThrough needs AddSwimNode. A worker is given the addresses of its nodes.");
        swim.Services.ConfigureDbContext<TContext>(RelayScopes.Quieten);
        swim.Services.AddSingleton<IMemberStore>(all => new MembersTable(all, typeof(TContext), name));
        return swim;
    }
}
