using System.Linq.Expressions;
using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.Client.Flows;
using Swim.Client.Handlers;

namespace Swim.Client.Jobs;

/// <summary>Provides extension methods that enqueue and find background jobs through a <see cref="SwimClient"/>.</summary>
/// <remarks>
/// A job is stored as a workflow that calls one handler, so you can use the workflow APIs to wait for it or manage it. See
/// docs/guide/jobs.md.
/// </remarks>
public static class JobCalls
{
    /// <summary>Enqueues a background job.</summary>
    /// <remarks>
    /// <para>
    /// The arguments are evaluated and serialized immediately, and the handler is called later. Pass <c>default!</c> for a
    /// <see cref="TaskContext"/> or <see cref="CancellationToken"/> parameter.
    /// </para>
    /// <para>A job can run more than once, for example after a crash, so make its handler idempotent.</para>
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="call">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The job options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A handle to the new job, or to the existing job if this one was skipped as a duplicate.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a handler, an argument can't be serialized, or an option is invalid.
    /// </exception>
    /// <exception cref="SwimException">
    /// The cluster rejected the job, for example because another handler uses the job key (<c>KEY_TAKEN</c>), the parent job doesn't exist
    /// (<c>PARENT_NOT_FOUND</c>) or the queue is full (<c>QUEUE_FULL</c>). This exception is also thrown if no node responded, in which
    /// case the job may have been stored. To repeat the call without creating a duplicate, set <see cref="JobOptions.Key"/> and use the
    /// default rule.
    /// </exception>
    /// <example>
    /// <code>
    /// WorkflowHandle job = await swim.EnqueueAsync&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
    /// </code>
    /// </example>
    public static Task<WorkflowHandle> EnqueueAsync<TTasks>(
        this SwimClient client, Expression<Action<TTasks>> call, JobOptions? options = null, CancellationToken cancel = default) =>
        StartAsync(client, call, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(SwimClient, Expression{Action{TTasks}}, JobOptions?, CancellationToken)"/>
    public static Task<WorkflowHandle> EnqueueAsync<TTasks>(
        this SwimClient client, Expression<Func<TTasks, Task>> call, JobOptions? options = null, CancellationToken cancel = default) =>
        StartAsync(client, call, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks}(SwimClient, Expression{Action{TTasks}}, JobOptions?, CancellationToken)"/>
    public static Task<WorkflowHandle> EnqueueAsync<TTasks>(
        this SwimClient client, Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null, CancellationToken cancel = default) =>
        StartAsync(client, call, options, cancel);

    /// <summary>Enqueues a background job whose result you can await.</summary>
    /// <remarks>
    /// <para>
    /// Declare the type of the lambda's parameter so that the compiler can infer both type arguments. The arguments are evaluated and
    /// serialized immediately, and the handler is called later. Pass <c>default!</c> for a <see cref="TaskContext"/> or
    /// <see cref="CancellationToken"/> parameter.
    /// </para>
    /// <para>A job can run more than once, for example after a crash, so make its handler idempotent.</para>
    /// </remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <typeparam name="TOut">The type of the handler's result.</typeparam>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="call">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The job options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A typed handle to the new job, or to the existing job if this one was skipped as a duplicate.</returns>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a handler, the handler returns a <see cref="TaskResult{T}"/>, an argument can't be serialized, or
    /// an option is invalid.
    /// </exception>
    /// <exception cref="SwimException">
    /// The cluster rejected the job, for example because another handler uses the job key (<c>KEY_TAKEN</c>), the parent job doesn't exist
    /// (<c>PARENT_NOT_FOUND</c>) or the queue is full (<c>QUEUE_FULL</c>). This exception is also thrown if no node responded, in which
    /// case the job may have been stored. To repeat the call without creating a duplicate, set <see cref="JobOptions.Key"/> and use the
    /// default rule.
    /// </exception>
    /// <example>
    /// <code>
    /// var job = await swim.EnqueueAsync((Exporter e) => e.ExportAsync(42));
    /// var downloadUrl = await job.ResultAsync();
    /// </code>
    /// </example>
    public static Task<FlowHandle<TOut>> EnqueueAsync<TTasks, TOut>(
        this SwimClient client, Expression<Func<TTasks, TOut>> call, JobOptions? options = null, CancellationToken cancel = default) =>
        StartAsync<TOut>(client, call, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks, TOut}(SwimClient, Expression{Func{TTasks, TOut}}, JobOptions?, CancellationToken)"/>
    public static Task<FlowHandle<TOut>> EnqueueAsync<TTasks, TOut>(
        this SwimClient client, Expression<Func<TTasks, Task<TOut>>> call, JobOptions? options = null,
        CancellationToken cancel = default) => StartAsync<TOut>(client, call, options, cancel);

    /// <inheritdoc cref="EnqueueAsync{TTasks, TOut}(SwimClient, Expression{Func{TTasks, TOut}}, JobOptions?, CancellationToken)"/>
    public static Task<FlowHandle<TOut>> EnqueueAsync<TTasks, TOut>(
        this SwimClient client, Expression<Func<TTasks, ValueTask<TOut>>> call, JobOptions? options = null,
        CancellationToken cancel = default) => StartAsync<TOut>(client, call, options, cancel);

    /// <summary>Finds a job or workflow by its job key or idempotency key.</summary>
    /// <remarks>
    /// This method returns the newest unfinished job with the key. It finds a finished job only if that job was enqueued with
    /// <see cref="KeyRule.Once"/>. It doesn't find continuations.
    /// </remarks>
    /// <param name="client">The client that sends the request.</param>
    /// <param name="key">The job key or idempotency key.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A handle to the job or workflow, or <see langword="null"/> if none is found or it has been deleted.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is <see langword="null"/> or empty.</exception>
    /// <exception cref="SwimException">Too few of the nodes that store the key responded.</exception>
    public static async Task<WorkflowHandle?> FindAsync(
        this SwimClient client, string key, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(key);
        try
        {
            return client.Workflow(await FindIdAsync(client, key, @namespace, cancel).ConfigureAwait(false), @namespace);
        }
        catch (SwimException notFound) when (notFound.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Returns the ID of the workflow that has the key. If there is none, it throws the node's error.</summary>
    internal static async Task<string> FindIdAsync(SwimClient client, string key, string @namespace, CancellationToken cancel)
    {
        KeyText.Validate("job key", "a lookup", key);
        var request = new V1.FindWorkflowRequest { Namespace = @namespace, Key = key };
        var response = await client.Caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).FindWorkflowAsync(request, call), TimeSpan.Zero, cancel)
            .ConfigureAwait(false);
        return response.WorkflowId;
    }

    /// <summary>Creates the submission for a job. This runs the <c>OnEnqueue</c> callbacks.</summary>
    internal static Submission CreateSubmission(
        SwimClient client, LambdaExpression call, JobOptions? options, IServiceProvider? scope = null)
    {
        options ??= JobOptions.Default;
        JobOptionRules.ValidateTime(options, client.Environment.Time);
        var read = JobCall.Read(call);
        var job = JobEncoder.Encode(read, client.Handlers.Find(read.Target), options, client.Json.ForHandlers);
        return client.Environment.Hooks.Apply(job, client.Handlers, scope);
    }

    private static Task<WorkflowHandle> StartAsync(SwimClient client, LambdaExpression call, JobOptions? options, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(client);
        return CreateSubmission(client, call, options).StartAsync(client, cancel);
    }

    private static async Task<FlowHandle<TOut>> StartAsync<TOut>(
        SwimClient client, LambdaExpression call, JobOptions? options, CancellationToken cancel)
    {
        if (typeof(TOut).IsAssignableTo(typeof(ITaskResult)))
        {
            throw new ArgumentException(
                $"'{call}' returns a TaskResult. Write EnqueueAsync<TTasks>(...), and read the output with ResultAsync<T>().",
                nameof(call));
        }

        return new FlowHandle<TOut>(await StartAsync(client, call, options, cancel).ConfigureAwait(false), client.Json.ForHandlers);
    }
}
