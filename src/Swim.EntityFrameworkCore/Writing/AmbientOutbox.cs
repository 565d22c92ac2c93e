using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Enqueueing;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Writes outbox rows as part of the ambient <c>TransactionScope</c>, for callers that have no <c>DbContext</c>, such as
/// <c>ISwimJobs</c>. It uses its own context, because saving the caller's context would also save the caller's other changes.
/// </summary>
internal sealed class AmbientOutbox(OutboxSetup setup, IServiceScopeFactory scopes) : IAmbientOutbox
{
    public Type Context => setup.Context;

    private bool HasTenants => setup.Options.SelectTenant is not null;

    public void Add(IEnumerable<(Guid Row, Submission Submission)> rows) => Save(db =>
    {
        foreach (var (rowId, submission) in rows) OutboxWriter.Of(db).AddRow(db, rowId, submission);
    });

    public void Cancel(string key) => Save(db => db.Cancel(key));

    public void Remove(Guid rowId) => Save(db => db.Set<SwimOutboxRow>().Where(candidate => candidate.Id == rowId).ExecuteDelete());

    public SubmitWorkflowRequest? Find(Guid rowId)
    {
        if (HasTenants) return null;
        var request = WithContext(db =>
        {
            // A provider that can't enlist throws inside a transaction scope, so the scope is suppressed.
            using var outside = TransactionState.Enlists(db) ? null : new TransactionScope(TransactionScopeOption.Suppress);
            return db.Set<SwimOutboxRow>().Where(candidate => candidate.Id == rowId).Select(static candidate => candidate.Request)
                .FirstOrDefault();
        });
        return request is null ? null : SubmitWorkflowRequest.Parser.ParseFrom(request);
    }

    private void Save(Action<DbContext> change)
    {
        if (HasTenants)
            throw new NotSupportedException($"The outbox of {Context.Name} has a database per tenant, and this call names no tenant.");
        WithContext(db =>
        {
            if (!TransactionState.Enlists(db))
            {
                throw new NotSupportedException(
                    $"{Context.Name} can't take part in a TransactionScope, because it uses SQLite or 'Enlist=false'.");
            }

            change(db);
            return db.SaveChanges();
        });
    }

    private T WithContext<T>(Func<DbContext, T> use)
    {
        var scope = scopes.CreateAsyncScope();
        try
        {
            return use((DbContext)scope.ServiceProvider.GetRequiredService(Context));
        }
        finally
        {
            // Dispose would throw for a service that is only IAsyncDisposable.
            scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
