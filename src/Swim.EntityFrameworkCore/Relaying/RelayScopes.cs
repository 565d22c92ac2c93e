using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>Makes the contexts of relays, whose statements are no news to whoever logs those of the application.</summary>
internal static class RelayScopes
{
    private static readonly ConditionalWeakTable<IServiceProvider, OutboxSetup> OfRelays = [];

    public static DbContext ContextIn(IServiceProvider scope, OutboxSetup setup, string? tenant)
    {
        OfRelays.AddOrUpdate(scope, setup);
        if (tenant is not null) setup.Options.SelectTenant!(scope, tenant);
        return (DbContext)scope.GetRequiredService(setup.Context);
    }

    /// <summary>This has no effect on pools and factories, which make their options once.</summary>
    public static void Quieten(IServiceProvider scope, DbContextOptionsBuilder options)
    {
        if (OfRelays.TryGetValue(scope, out _))
            options.ConfigureWarnings(static all => all.Log((RelationalEventId.CommandExecuted, LogLevel.Debug)));
    }
}
