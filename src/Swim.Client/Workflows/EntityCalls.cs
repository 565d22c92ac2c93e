using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.Client.Signals;

namespace Swim.Client.Workflows;

/// <summary>Provides extension methods for entities and requests.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class EntityCalls
{
    /// <summary>Returns the entity that lives under a job key. This method makes no call to the cluster.</summary>
    /// <typeparam name="TWorkflow">The class or interface that declares the workflow method.</typeparam>
    /// <param name="client">The client.</param>
    /// <param name="key">The entity's job key.</param>
    /// <param name="start">A lambda that calls the workflow method with its initial state. It is used only if the key is free.</param>
    /// <param name="options">The options of the first run, such as its namespace and labels. Later runs inherit them.</param>
    /// <returns>The entity.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is invalid, or the options set a key, a key rule or a parent.</exception>
    /// <example>
    /// <code>
    /// var account = swim.Entity("account-7", (Account a) => a.RunAsync(0));
    /// await account.SignalAsync(Account.Deposit, 50m);
    /// </code>
    /// </example>
    public static SwimEntity Entity<TWorkflow>(
        this SwimClient client, string key, Expression<Func<TWorkflow, Task>> start, JobOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(start);
        if (Submission.FindKeyError(key) is not null)
            throw new ArgumentException("An entity's key must have 1 to 255 bytes and no control characters.", nameof(key));
        if (options is not (null or { Key: null, IfKeyExists: KeyRule.Once, After: null }))
            throw new ArgumentException("An entity can't have Key, IfKeyExists or After. Use EnqueueAsync for those.", nameof(options));
        return new SwimEntity(client, start, (options ?? JobOptions.Default) with { Key = key });
    }

    /// <summary>Sends a signal with an event ID that you choose, so that the call is safe to repeat.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="workflow">The workflow.</param>
    /// <param name="event">The signal to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="eventId">
    /// The ID. To repeat the call, use the same ID and the same run. That must be one of the 32 newest runs of its chain.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that says whether the signal was a duplicate, and which run took it.</returns>
    /// <exception cref="SwimException">The workflow doesn't exist or has finished, or the cluster is unavailable.</exception>
    [OverloadResolutionPriority(-1)]
    public static Task<V1.SignalWorkflowResponse> SignalAsync<T>(
        this WorkflowHandle workflow, SwimEvent<T> @event, T payload, string eventId, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(@event);
        ArgumentException.ThrowIfNullOrEmpty(eventId);
        return workflow.Signals.SendAsync(@event.Name, FlowRuns.PayloadOf(workflow.Client, payload), eventId, waitsForReply: false, cancel);
    }

    /// <summary>Sends a request to a workflow method, and waits for the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="workflow">The workflow. If it has continued as a new run, that run gets the request.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="eventId">
    /// An ID that makes the call safe to repeat, or <see langword="null"/> to generate one. A call with the same ID and a handle to
    /// the same run gets the same reply, as long as that is one of the 32 newest runs of its chain.
    /// </param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">
    /// The workflow has finished, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public static Task<TReply> AskAsync<TPayload, TReply>(
        this WorkflowHandle workflow, SwimRequest<TPayload, TReply> request, TPayload payload, string? eventId = null,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(request);
        var json = SignalPayload.Of(payload, workflow.Client.Json.ForHandlers);
        return workflow.Signals.AskAsync<TReply>(request.Name, json, SignalTarget.ValidateEventId(eventId), cancel);
    }

    /// <summary>Sends a request that has no payload to a workflow method, and waits for the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="workflow">The workflow. If it has continued as a new run, that run gets the request.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="eventId">
    /// An ID that makes the call safe to repeat, or <see langword="null"/> to generate one. A call with the same ID and a handle to
    /// the same run gets the same reply, as long as that is one of the 32 newest runs of its chain.
    /// </param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">
    /// The workflow has finished, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public static Task<TReply> AskAsync<TReply>(
        this WorkflowHandle workflow, SwimRequest<TReply> request, string? eventId = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(request);
        return workflow.Signals.AskAsync<TReply>(request.Name, "", SignalTarget.ValidateEventId(eventId), cancel);
    }

    /// <summary>Sends a request with options to a workflow method, and waits for the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="workflow">The workflow. If it has continued as a new run, that run gets the request.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="options">The request's event ID, deadline and headers.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">The deadline has passed, the workflow has finished, or the cluster is unavailable.</exception>
    [OverloadResolutionPriority(-1)]
    public static Task<TReply> AskAsync<TPayload, TReply>(
        this WorkflowHandle workflow, SwimRequest<TPayload, TReply> request, TPayload payload, AskOptions options,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(request);
        var json = SignalPayload.Of(payload, workflow.Client.Json.ForHandlers);
        return workflow.Signals.AskAsync<TReply>(request.Name, json, SignalTarget.Validate(options), cancel);
    }

    /// <summary>Sends a request that has options but no payload to a workflow method, and waits for the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="workflow">The workflow. If it has continued as a new run, that run gets the request.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="options">The request's event ID, deadline and headers.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">The deadline has passed, the workflow has finished, or the cluster is unavailable.</exception>
    [OverloadResolutionPriority(-1)]
    public static Task<TReply> AskAsync<TReply>(
        this WorkflowHandle workflow, SwimRequest<TReply> request, AskOptions options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        ArgumentNullException.ThrowIfNull(request);
        return workflow.Signals.AskAsync<TReply>(request.Name, "", SignalTarget.Validate(options), cancel);
    }
}
