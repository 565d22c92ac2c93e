using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>The questions of an idle relay. They go straight to the connection, so that EF Core logs no statement.</summary>
internal static class OutboxProbe
{
    /// <summary>Starts a parent that is not recorded, below which the usual samplers drop the spans of a database driver.</summary>
    public static Activity Untraced() =>
        new Activity("swim.outbox.poll").SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom()).Start();

    /// <summary>Null where that cannot be told: an interceptor may send the context's statements to another schema.</summary>
    public static async Task<bool?> IsEmptyAsync(DbContext db, CancellationToken cancel)
    {
        if (db.GetService<IInterceptors>().Aggregate<IDbCommandInterceptor>() is not null) return null;
        if (db.Model.FindEntityType(typeof(SwimOutboxRow)) is not { } rows) return null;
        if (StoreObjectIdentifier.Create(rows, StoreObjectType.Table) is not { } table) return null;
        var names = db.GetService<ISqlGenerationHelper>();
        var due = names.DelimitIdentifier(rows.GetProperty(nameof(SwimOutboxRow.DueUnixMs)).GetColumnName(table)!);
        var query = $"SELECT MIN({due}) FROM {names.DelimitIdentifier(table.Name, table.Schema)}";
        return await AskAsync(db, query, cancel).ConfigureAwait(false) is null or DBNull;
    }

    /// <summary>True on SQL Server where reading waits for the transactions of others.</summary>
    public static async Task<bool> DoReadersWaitAsync(DbContext db, CancellationToken cancel)
    {
        const string Query = "SELECT is_read_committed_snapshot_on FROM sys.databases WHERE name = DB_NAME()";
        return db.Database.ProviderName == "Microsoft.EntityFrameworkCore.SqlServer"
            && await AskAsync(db, Query, cancel).ConfigureAwait(false) is false;
    }

    private static Task<object?> AskAsync(DbContext db, string query, CancellationToken cancel) =>
        db.Database.CreateExecutionStrategy().ExecuteAsync(token => AskOnceAsync(db.Database, query, token), cancel);

    [SuppressMessage("Security", "CA2100", Justification = "The names come from the model, and the provider has quoted them.")]
    private static async Task<object?> AskOnceAsync(DatabaseFacade database, string query, CancellationToken cancel)
    {
        await database.OpenConnectionAsync(cancel).ConfigureAwait(false);
        try
        {
            using var command = database.GetDbConnection().CreateCommand();
            command.CommandText = query;
            command.CommandTimeout = database.GetCommandTimeout() ?? command.CommandTimeout;
            if (database.CurrentTransaction is { } transaction) command.Transaction = transaction.GetDbTransaction();
            return await command.ExecuteScalarAsync(cancel).ConfigureAwait(false);
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
