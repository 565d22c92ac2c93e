using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The queries that an idle outbox relay runs. They use the ADO.NET connection directly, so that EF Core doesn't log a statement for each
/// poll.
/// </summary>
internal static class OutboxProbe
{
    /// <summary>Starts an unsampled parent activity, under which the usual samplers drop the spans of a database driver.</summary>
    public static Activity SuppressTracing() =>
        new Activity("swim.outbox.poll").SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom()).Start();

    /// <summary>
    /// Returns true if the outbox table is empty, or null if raw SQL can't tell. For example, an interceptor may redirect the context's
    /// statements to another schema.
    /// </summary>
    public static async Task<bool?> IsEmptyAsync(DbContext db, CancellationToken cancel)
    {
        if (db.GetService<IInterceptors>().Aggregate<IDbCommandInterceptor>() is not null) return null;
        if (db.Model.FindEntityType(typeof(SwimOutboxRow)) is not { } entityType) return null;
        if (StoreObjectIdentifier.Create(entityType, StoreObjectType.Table) is not { } table) return null;
        var sql = db.GetService<ISqlGenerationHelper>();
        var dueColumn = sql.DelimitIdentifier(entityType.GetProperty(nameof(SwimOutboxRow.DueUnixMs)).GetColumnName(table)!);
        var query = $"SELECT MIN({dueColumn}) FROM {sql.DelimitIdentifier(table.Name, table.Schema)}";
        return await QueryScalarAsync(db, query, cancel).ConfigureAwait(false) is null or DBNull;
    }

    /// <summary>
    /// Returns true if the database is SQL Server without READ_COMMITTED_SNAPSHOT, where reads wait for other transactions.
    /// </summary>
    public static async Task<bool> AreReadersBlockedAsync(DbContext db, CancellationToken cancel)
    {
        const string Query = "SELECT is_read_committed_snapshot_on FROM sys.databases WHERE name = DB_NAME()";
        return db.Database.ProviderName == "Microsoft.EntityFrameworkCore.SqlServer"
            && await QueryScalarAsync(db, Query, cancel).ConfigureAwait(false) is false;
    }

    private static Task<object?> QueryScalarAsync(DbContext db, string query, CancellationToken cancel) =>
        db.Database.CreateExecutionStrategy().ExecuteAsync(token => ExecuteScalarAsync(db.Database, query, token), cancel);

    [SuppressMessage("Security", "CA2100", Justification = "The names come from the model, and the provider has quoted them.")]
    private static async Task<object?> ExecuteScalarAsync(DatabaseFacade database, string query, CancellationToken cancel)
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
