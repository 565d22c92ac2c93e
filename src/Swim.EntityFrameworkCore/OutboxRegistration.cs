using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Client;
using Swim.Client.Chores;
using Swim.EntityFrameworkCore.Relaying;
using Swim.EntityFrameworkCore.Writing;

namespace Swim.EntityFrameworkCore;

/// <summary>Sets up the outbox: its table in the model, and its relay in the application. Manual: docs/guide/outbox.md.</summary>
public static class OutboxRegistration
{
    internal const int ErrorLengthMax = 2_000;

    /// <summary>Adds the table to the model, and so to the next migration. Call it in <c>OnModelCreating</c>.</summary>
    public static ModelBuilder AddSwimOutbox(this ModelBuilder model, string table = "SwimOutbox", string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(model);
        var rows = model.Entity<SwimOutboxRow>().ToTable(table, schema);
        rows.Property(static row => row.Id).ValueGeneratedNever();
        rows.Property(static row => row.Name).HasMaxLength(256);
        rows.Property(static row => row.Error).HasMaxLength(ErrorLengthMax);
        rows.HasIndex(static row => new { row.DueUnixMs, row.CreatedUnixMs });
        ContextEvents.Listen();
        return model;
    }

    /// <summary>
    /// Gives every column of the outbox a length of its own, and lets <c>Aliases</c> be null. Call it after <see cref="AddSwimOutbox"/> on
    /// Oracle, or if your conventions limit all texts or byte arrays. An existing table then needs a migration.
    /// </summary>
    public static ModelBuilder UsePortableOutboxColumns(this ModelBuilder model)
    {
        ArgumentNullException.ThrowIfNull(model);
        var rows = model.Entity<SwimOutboxRow>();
        rows.Property(static row => row.Aliases).IsRequired(false).HasMaxLength(2_000);
        rows.Property(static row => row.Request).HasMaxLength(64 << 20);
        rows.Property(static row => row.TraceParent).HasMaxLength(128);
        rows.Property(static row => row.TraceState).HasMaxLength(512);
        return model;
    }

    /// <summary>Relays the committed rows of that context to the cluster, and adds the health check <c>swim-outbox-CONTEXT</c>.</summary>
    public static SwimBuilder AddOutbox<TContext>(this SwimBuilder swim)
        where TContext : DbContext => swim.AddOutbox<TContext>(static _ => { });

    /// <summary>The same with options, such as a database for each tenant.</summary>
    public static SwimBuilder AddOutbox<TContext>(this SwimBuilder swim, Action<OutboxOptions> configure)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(swim);
        swim.Services.AddOutbox<TContext>(configure);
        return swim;
    }

    /// <summary>The same for a program that is only a client.</summary>
    public static IServiceCollection AddOutbox<TContext>(this IServiceCollection services)
        where TContext : DbContext => services.AddOutbox<TContext>(static _ => { });

    /// <summary>The same with options, for a program that is only a client.</summary>
    public static IServiceCollection AddOutbox<TContext>(this IServiceCollection services, Action<OutboxOptions> configure)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        var known = services.Where(static service => service.ServiceType == typeof(OutboxSetup))
            .Select(static service => (OutboxSetup)service.ImplementationInstance!)
            .FirstOrDefault(static setup => setup.Context == typeof(TContext));
        configure((known ?? AddRelay<TContext>(services)).Options);
        return services;
    }

    private static OutboxSetup AddRelay<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        ContextEvents.Listen();
        var setup = new OutboxSetup(typeof(TContext), new OutboxOptions());
        services.AddSwimClient().AddSingleton(setup).TryAddSingleton<OutboxApplication>();
        services.AddHostedService(static all => all.GetRequiredService<OutboxApplication>());
        services.ConfigureDbContext<TContext>(RelayScopes.Quieten);
        ContextScopes.Track<TContext>(services);
        ChoreService.Add<OutboxRelay<TContext>>(services, $"swim-outbox-{typeof(TContext).Name}");
        return setup;
    }
}

/// <summary>One call of <c>AddOutbox</c>.</summary>
internal sealed record OutboxSetup(Type Context, OutboxOptions Options);
