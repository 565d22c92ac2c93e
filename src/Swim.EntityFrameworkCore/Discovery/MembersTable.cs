using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.EntityFrameworkCore.Relaying;

namespace Swim.EntityFrameworkCore.Discovery;

/// <summary>
/// Stores the member list for database discovery, with optimistic concurrency. Each statement affects a single row, so it needs neither a
/// transaction nor provider-specific SQL.
/// </summary>
internal sealed class MembersTable(IServiceProvider services, Type contextType, string name) : IMemberStore
{
    private readonly OutboxSetup _setup = new(contextType, new OutboxOptions());

    public string Name => name;

    public string Advice =>
        $"Check that the database is up, that the model of {contextType.Name} calls AddSwimMembers(), and that its migration is applied.";

    public Task<StoredMembers?> ReadAsync(string scope, CancellationToken cancel) =>
        WithContextAsync(
            db => QueryRow(db, scope).Select(static row => new StoredMembers(row.Version, row.Members)).SingleOrDefaultAsync(cancel));

    public Task<bool> TryWriteAsync(string scope, StoredMembers? expected, string text, CancellationToken cancel) =>
        WithContextAsync(
            db => expected is null ? TryInsertAsync(db, scope, text, cancel) : TryUpdateAsync(db, scope, expected.Version, text, cancel));

    private static Guid IdOf(string scope) => new(SHA256.HashData(Encoding.UTF8.GetBytes(scope)).AsSpan(0, 16));

    private static IQueryable<SwimMembersRow> QueryRow(DbContext db, string scope)
    {
        var id = IdOf(scope);
        return db.Set<SwimMembersRow>().IgnoreQueryFilters().Where(row => row.Id == id);
    }

    private static async Task<bool> TryInsertAsync(DbContext db, string scope, string text, CancellationToken cancel)
    {
        db.Add(new SwimMembersRow { Id = IdOf(scope), Scope = scope, Version = Guid.NewGuid(), Members = text });
        try
        {
            await db.SaveChangesAsync(cancel).ConfigureAwait(false);
            return true;
        }
        catch (DbUpdateException)
        {
            // Each provider reports a duplicate key differently, so check whether another node inserted the row.
            if (await QueryRow(db, scope).AnyAsync(cancel).ConfigureAwait(false)) return false;
            throw;
        }
    }

    private static async Task<bool> TryUpdateAsync(DbContext db, string scope, Guid expectedVersion, string text, CancellationToken cancel)
    {
        var newVersion = Guid.NewGuid();
        var changed = await QueryRow(db, scope).Where(row => row.Version == expectedVersion)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Version, newVersion).SetProperty(row => row.Members, text), cancel)
            .ConfigureAwait(false);
        // SQL Server reports -1 under NOCOUNT, and includes the rows that triggers change. In those cases, the row is read back.
        return changed is 0 or 1
            ? changed == 1
            : await QueryRow(db, scope).AnyAsync(row => row.Version == newVersion, cancel).ConfigureAwait(false);
    }

    // As for the outbox relay, these statements are kept out of the application's logs and traces.
    private async Task<T> WithContextAsync<T>(Func<DbContext, Task<T>> statement)
    {
        using var untraced = OutboxProbe.SuppressTracing();
        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
            return await statement(RelayScopes.CreateContext(scope.ServiceProvider, _setup, tenant: null)).ConfigureAwait(false);
    }
}
