using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.EntityFrameworkCore.Ownership;
using Swim.EntityFrameworkCore.Writing;

namespace Swim.EntityFrameworkCore;

/// <summary>Provides extension methods that enqueue and cancel jobs as part of a database transaction.</summary>
/// <remarks>
/// Outbox rows are saved with the context's other changes, and are sent to Swim after the transaction commits. See docs/guide/outbox.md.
/// </remarks>
public static class OutboxCalls
{
    /// <summary>Adds a job to the outbox. The job is enqueued after the context's changes are saved and committed.</summary>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="db">The context whose next <c>SaveChanges</c> call saves the outbox row.</param>
    /// <param name="call">A lambda that calls the handler. Swim evaluates the arguments immediately, but never executes the lambda.</param>
    /// <param name="options">The job's options, or <see langword="null"/> to use the defaults.</param>
    /// <exception cref="ArgumentException">
    /// The lambda doesn't call a handler, an argument can't be serialized, or an option is out of range.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The outbox has no table or no relay, or an argument contains a value that the database hasn't generated yet.
    /// </exception>
    /// <remarks>
    /// The options work as they do in <see cref="JobCalls"/>. A delay is measured from this call, not from the commit. For a continuation,
    /// it is measured from the time that the parent job finishes.
    /// </remarks>
    /// <example>
    /// <code>
    /// var order = new Order { Id = Guid.NewGuid() };
    /// db.Add(order);
    /// db.Enqueue&lt;Mailer&gt;(m => m.SendReceipt(order.Id));
    /// await db.SaveChangesAsync();
    /// </code>
    /// </example>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Action<TTasks>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <inheritdoc cref="Enqueue{TTasks}(DbContext, Expression{Action{TTasks}}, JobOptions?)"/>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Func<TTasks, Task>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <inheritdoc cref="Enqueue{TTasks}(DbContext, Expression{Action{TTasks}}, JobOptions?)"/>
    public static void Enqueue<TTasks>(this DbContext db, Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null) =>
        OutboxWriter.Of(db).AddJob(db, call, options ?? new JobOptions());

    /// <summary>Adds a run of a typed flow to the outbox. The run starts after the context's changes are saved and committed.</summary>
    /// <typeparam name="TIn">The input type.</typeparam>
    /// <typeparam name="TOut">The output type.</typeparam>
    /// <param name="db">The context whose next <c>SaveChanges</c> call saves the outbox row.</param>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The flow's input.</param>
    /// <param name="options">The flow's options. Set <see cref="FlowOptions.Key"/> if you need to find the run later.</param>
    /// <exception cref="InvalidOperationException">
    /// The outbox has no table or no relay, or the input contains a value that the database hasn't generated yet.
    /// </exception>
    public static void Enqueue<TIn, TOut>(this DbContext db, Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null) =>
        OutboxWriter.Of(db).AddFlow(db, flow, input, options ?? FlowOptions.Default);

    /// <summary>Adds a cancellation to the outbox. It takes effect after the context's changes are saved and committed.</summary>
    /// <param name="db">The context whose next <c>SaveChanges</c> call saves the outbox row.</param>
    /// <param name="key">The job key of the jobs and flows to cancel. An unknown job key is not an error.</param>
    /// <param name="namespace">The namespace of the jobs, or an empty string for the default namespace.</param>
    /// <exception cref="ArgumentException">The job key or the namespace is invalid.</exception>
    /// <exception cref="InvalidOperationException">The outbox has no table or no relay.</exception>
    /// <remarks>The cancellation applies to work that was enqueued before this call, including work that is still in the outbox.</remarks>
    /// <example>
    /// <code>
    /// db.Cancel("reminder:42");
    /// await db.SaveChangesAsync();
    /// </code>
    /// </example>
    public static void Cancel(this DbContext db, string key, string @namespace = "") => OutboxWriter.Of(db).AddCancel(db, key, @namespace);

    /// <summary>Reassigns another cluster's outbox rows to this application's cluster.</summary>
    /// <param name="db">A context for the database that contains the rows.</param>
    /// <param name="tag">
    /// The other cluster's tag. Copy it from the outbox's health check, or from the first word of <see cref="SwimOutboxRow.Aliases"/>.
    /// </param>
    /// <param name="cancel">A token that cancels the database operation.</param>
    /// <returns>A task whose result is the number of rows that were reassigned.</returns>
    /// <exception cref="ArgumentException"><paramref name="tag"/> is malformed, or is the tag of an announcement row.</exception>
    /// <remarks>
    /// <para>If the other cluster has already stored a row's job, the job may run in both clusters.</para>
    /// <para>
    /// This method updates the database immediately, without <c>SaveChanges</c>. In a program that doesn't call <c>AddOutbox</c>, it makes
    /// the rows available to any cluster.
    /// </para>
    /// </remarks>
    public static Task<int> AdoptOutboxAsync(this DbContext db, string tag, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return tag.Length == RowTag.Length && RowTag.Parse(tag) is { Kind: not RowKind.Announcement } from
            ? OutboxWriter.Of(db).AdoptAsync(db, from, cancel)
            : throw new ArgumentException($"'{tag}' is no tag of rows with work. Copy it from the outbox's health check.", nameof(tag));
    }
}
