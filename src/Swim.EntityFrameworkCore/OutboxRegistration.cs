using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Chores;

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
        return model;
    }

    /// <summary>Relays the committed rows of that context to the cluster, and adds the health check <c>swim-outbox-CONTEXT</c>.</summary>
    public static SwimBuilder AddOutbox<TContext>(this SwimBuilder swim)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(swim);
        swim.Services.AddOutbox<TContext>();
        return swim;
    }

    /// <summary>The same for a program that is only a client.</summary>
    public static IServiceCollection AddOutbox<TContext>(this IServiceCollection services)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(static service => service.ServiceType == typeof(OutboxLink<TContext>))) return services;
        services.AddSwimClient().TryAddSingleton<OutboxWriter>();
        services.AddSingleton<OutboxLink<TContext>>().ConfigureDbContext<TContext>(Connect<TContext>);
        ChoreService.Add<OutboxRelay<TContext>>(services, $"swim-outbox-{typeof(TContext).Name}");
        return services;
    }

    // The relay asks each second, which is no news to whoever logs the application's own statements.
    private static void Connect<TContext>(IServiceProvider services, DbContextOptionsBuilder options)
        where TContext : DbContext
    {
        var link = services.GetRequiredService<OutboxLink<TContext>>();
        options.AddInterceptors(link);
        if (link.RelayScope == services)
            options.ConfigureWarnings(static all => all.Log((RelationalEventId.CommandExecuted, LogLevel.Debug)));
    }
}
