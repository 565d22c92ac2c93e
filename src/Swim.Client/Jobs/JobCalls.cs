using System.Linq.Expressions;
using Grpc.Core;
using Swim.Client.Flows;
using Swim.Client.Handlers;

namespace Swim.Client.Jobs;

/// <summary>Runs one method in the background. A job is a workflow of one task. Manual: docs/guide/jobs.md.</summary>
public static class JobCalls
{
    /// <summary>
    /// Stores a call of a handler, as in <c>m => m.Send(7)</c>. The arguments are evaluated now; the lambda is never run. Write
    /// <c>default!</c> for a context or a token.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is out of range.</exception>
    /// <exception cref="SwimException">The job is refused, or no server answered. In the second case it may be stored.</exception>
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

    /// <summary>The same for a job whose result is wanted. Give the lambda's parameter its type: <c>(Mailer m) => m.Send(7)</c>.</summary>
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

    /// <summary>
    /// The job or workflow that has this key; null if there is none, or if it was deleted. Of the jobs with a <see cref="KeyRule"/> that
    /// lets the key be used again, only the newest open one is found.
    /// </summary>
    /// <exception cref="SwimException">Too few owners of the key answered to tell, or no server did.</exception>
    public static async Task<WorkflowHandle?> FindAsync(
        this SwimClient client, string key, string @namespace = "", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(key);
        try
        {
            return client.Workflow(await FindIdAsync(client, key, @namespace, cancel).ConfigureAwait(false), @namespace);
        }
        catch (SwimException unknown) when (unknown.Status == StatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Throws the node's reason where no workflow has the key.</summary>
    internal static async Task<string> FindIdAsync(SwimClient client, string key, string @namespace, CancellationToken cancel)
    {
        var request = new V1.FindWorkflowRequest { Namespace = @namespace, Key = key };
        var found = await client.Caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).FindWorkflowAsync(request, call), TimeSpan.Zero, cancel)
            .ConfigureAwait(false);
        return found.WorkflowId;
    }

    /// <summary>Returns the finished request of a job. The callbacks of <c>OnEnqueue</c> run now.</summary>
    internal static Submission Write(SwimClient client, LambdaExpression call, JobOptions? options, IServiceProvider? scope = null)
    {
        var job = JobDocument.Write(JobCall.Read(call), options ?? JobOptions.Default, client.Json.ForHandlers, client.Handlers);
        return client.Surroundings.Hooks.Apply(job, client.Handlers, scope);
    }

    private static Task<WorkflowHandle> StartAsync(SwimClient client, LambdaExpression call, JobOptions? options, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(client);
        return Write(client, call, options).StartAsync(client, cancel);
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
