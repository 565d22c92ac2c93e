using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.EntityFrameworkCore.Ownership;
using Swim.EntityFrameworkCore.Writing;

namespace Swim.EntityFrameworkCore;

/// <summary>Adds work to a context. It is saved with the context's other changes, and starts after they are committed.</summary>
public static class OutboxCalls
{
    /// <summary>Adds a job, as <see cref="JobCalls"/> would store it. A delay counts from now, or from the end of a parent.</summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is out of range.</exception>
    /// <exception cref="InvalidOperationException">An argument has a value that the database has not generated yet.</exception>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Action<TTasks>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <inheritdoc cref="Enqueue{TTasks}(DbContext, Expression{Action{TTasks}}, JobOptions?)"/>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Func<TTasks, Task>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <inheritdoc cref="Enqueue{TTasks}(DbContext, Expression{Action{TTasks}}, JobOptions?)"/>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <summary>Adds a run of a flow. Give it a <see cref="FlowOptions.Key"/> to find it later.</summary>
    /// <exception cref="InvalidOperationException">The input has a value that the database has not generated yet.</exception>
    public static void Enqueue<TIn, TOut>(this DbContext db, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null) =>
        OutboxWriter.Of(db).AddFlow(db, flow, input, options ?? FlowOptions.Default);

    /// <summary>
    /// Adds a cancel of the jobs and flows that were enqueued with this key before now, including those that are still in the outbox. It
    /// takes effect after the commit. An unknown key is no error.
    /// </summary>
    /// <exception cref="ArgumentException">The text cannot be a key.</exception>
    public static void Cancel(this DbContext db, string key, string @namespace = "") => OutboxWriter.Of(db).AddCancel(db, key, @namespace);

    /// <summary>
    /// Gives the rows of another cluster to this application's, at once and without <c>SaveChanges</c>. In a program without a relay, it
    /// frees them for any cluster. Work that the other cluster has stored already may run in both.
    /// </summary>
    /// <param name="db">A context of the database that has the rows.</param>
    /// <param name="tag">The first word of their <see cref="SwimOutboxRow.Aliases"/>, which the health check quotes.</param>
    /// <param name="cancel">Ends the wait for the database.</param>
    /// <returns>The number of rows.</returns>
    /// <exception cref="ArgumentException">The text is no tag of rows with work.</exception>
    public static Task<int> AdoptOutboxAsync(this DbContext db, string tag, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return tag.Length == RowTag.Length && RowTag.Of(tag) is { Kind: not RowKind.Announcement } from
            ? OutboxWriter.Of(db).AdoptAsync(db, from, cancel)
            : throw new ArgumentException($"'{tag}' is no tag of rows with work. Copy it from the outbox's health check.", nameof(tag));
    }
}
