using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client.Enqueueing;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Creates the database contexts that relays use. Their SQL statements are logged at the Debug level, so that polling doesn't flood the
/// application's log.
/// </summary>
internal static class RelayScopes
{
    private static readonly ConditionalWeakTable<IServiceProvider, OutboxSetup> RelayScopeSetups = [];

    public static DbContext CreateContext(IServiceProvider scope, OutboxSetup setup, string? tenant)
    {
        RelayScopeSetups.AddOrUpdate(scope, setup);
        OpenScopes.Exclude(scope);
        if (tenant is not null) setup.Options.SelectTenant!(scope, tenant);
        return (DbContext)scope.GetRequiredService(setup.Context);
    }

    /// <summary>
    /// Lowers the log level of SQL commands if the scope belongs to a relay. This has no effect on context pools and factories, which
    /// create their options only once.
    /// </summary>
    public static void LowerCommandLogLevel(IServiceProvider scope, DbContextOptionsBuilder options)
    {
        if (RelayScopeSetups.TryGetValue(scope, out _))
            options.ConfigureWarnings(static warnings => warnings.Log((RelationalEventId.CommandExecuted, LogLevel.Debug)));
    }
}
