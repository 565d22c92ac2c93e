using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.Client.Flows;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Signals;

namespace Swim.Client.Workflows;

/// <summary>Represents a workflow method that lives under one job key, and that starts when it is first used.</summary>
/// <remarks>
/// To get an entity, call <see cref="EntityCalls.Entity"/>. An entity is thread-safe. It lives once: after its workflow has finished
/// without continuing, calls throw until the key expires. See docs/guide/entities.md.
/// </remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public sealed class SwimEntity
{
    private readonly SwimClient _client;
    private readonly LambdaExpression _start;
    private readonly JobOptions _options;
    private readonly SignalTarget _signals;

    internal SwimEntity(SwimClient client, LambdaExpression start, JobOptions options)
    {
        _client = client;
        _start = start;
        _options = options;
        _signals = new SignalTarget(client, options.Namespace, FindRunAsync) { FollowsKey = true, Headers = options.Headers };
    }

    /// <summary>Gets the entity's job key.</summary>
    public string Key => _options.Key!;

    /// <summary>Starts the entity if necessary, and returns its newest run.</summary>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A handle to the newest run, which has finished if the entity has.</returns>
    /// <exception cref="ArgumentException">The entity's lambda doesn't call a workflow method, or its options are invalid.</exception>
    /// <exception cref="SwimException">Another kind of work has the key, or the cluster is unavailable.</exception>
    public async Task<WorkflowHandle> StartAsync(CancellationToken cancel = default)
    {
        _client.Transactions.Reject("start an entity");
        var target = _start.Body is MethodCallExpression call ? HandlerCall.Of(call) : JobCall.Read(_start).Target;
        var method = _client.Handlers.Find(target).Task;
        if (!method.IsWorkflow)
            throw new ArgumentException($"{method.Name} is a handler. An entity needs a method that is marked with [SwimWorkflow].");
        if (await _client.FindAsync(Key, _options.Namespace, cancel).ConfigureAwait(false) is not { } newest)
        {
            // An entity may serve many customers. With the labels of its first caller, erasing that customer would delete it.
            var submission = JobCalls.CreateSubmission(_client, _start, _options);
            submission.Message.Headers.Remove(Enqueueing.LabelsHeader.Name);
            return await submission.StartAsync(_client, cancel).ConfigureAwait(false);
        }

        await CheckHolderAsync(newest.Id, method, cancel).ConfigureAwait(false);
        return newest;
    }

    /// <summary>Starts the entity if necessary, and sends it a signal.</summary>
    /// <typeparam name="T">The type of the signal's payload.</typeparam>
    /// <param name="event">The signal to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="eventId">
    /// An ID that makes the call safe to repeat, or <see langword="null"/> to generate one. The entity remembers at least its
    /// last 10,000 IDs.
    /// </param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A task that completes when the signal is stored.</returns>
    /// <exception cref="SwimException">The entity has finished, or the cluster is unavailable.</exception>
    public Task SignalAsync<T>(SwimEvent<T> @event, T payload, string? eventId = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(@event);
        var json = FlowRuns.PayloadOf(_client, payload);
        return EndedIfDeletedAsync(
            _signals.SendAsync(@event.Name, json, SignalTarget.ValidateEventId(eventId), waitsForReply: false, cancel));
    }

    /// <summary>Starts the entity if necessary, sends it a request, and waits for the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="eventId">
    /// An ID that makes the call safe to repeat, or <see langword="null"/> to generate one. The entity remembers at least its
    /// last 10,000 IDs.
    /// </param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">
    /// The workflow has finished, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public Task<TReply> AskAsync<TPayload, TReply>(
        SwimRequest<TPayload, TReply> request, TPayload payload, string? eventId = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        var json = SignalPayload.Of(payload, _client.Json.ForHandlers);
        return EndedIfDeletedAsync(_signals.AskAsync<TReply>(request.Name, json, SignalTarget.ValidateEventId(eventId), cancel));
    }

    /// <summary>Starts the entity if necessary, sends it a request that has no payload, and waits for the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="eventId">
    /// An ID that makes the call safe to repeat, or <see langword="null"/> to generate one. The entity remembers at least its
    /// last 10,000 IDs.
    /// </param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">
    /// The workflow has finished, or the cluster was unavailable for <see cref="SwimClientOptions.FollowPatience"/>.
    /// </exception>
    public Task<TReply> AskAsync<TReply>(SwimRequest<TReply> request, string? eventId = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return EndedIfDeletedAsync(_signals.AskAsync<TReply>(request.Name, "", SignalTarget.ValidateEventId(eventId), cancel));
    }

    /// <summary>Starts the entity if necessary, sends it a request with options, and waits for the reply.</summary>
    /// <typeparam name="TPayload">The type of the request's payload.</typeparam>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="payload">The payload, which can have up to 32 KiB of JSON.</param>
    /// <param name="options">The request's event ID, deadline and headers.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">The deadline has passed, the workflow has finished, or the cluster is unavailable.</exception>
    [OverloadResolutionPriority(-1)]
    public Task<TReply> AskAsync<TPayload, TReply>(
        SwimRequest<TPayload, TReply> request, TPayload payload, AskOptions options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        var json = SignalPayload.Of(payload, _client.Json.ForHandlers);
        return EndedIfDeletedAsync(_signals.AskAsync<TReply>(request.Name, json, SignalTarget.Validate(options), cancel));
    }

    /// <summary>Starts the entity if necessary, sends it a request that has options but no payload, and waits for the reply.</summary>
    /// <typeparam name="TReply">The type of the reply.</typeparam>
    /// <param name="request">The request to send.</param>
    /// <param name="options">The request's event ID, deadline and headers.</param>
    /// <param name="cancel">A token to stop waiting. It doesn't withdraw the request.</param>
    /// <returns>The handler's reply.</returns>
    /// <exception cref="SwimRequestException">The workflow method replied with an error.</exception>
    /// <exception cref="SwimException">The deadline has passed, the workflow has finished, or the cluster is unavailable.</exception>
    [OverloadResolutionPriority(-1)]
    public Task<TReply> AskAsync<TReply>(SwimRequest<TReply> request, AskOptions options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return EndedIfDeletedAsync(_signals.AskAsync<TReply>(request.Name, "", SignalTarget.Validate(options), cancel));
    }

    /// <summary>Returns the entity's job key.</summary>
    /// <returns>The value of <see cref="Key"/>.</returns>
    public override string ToString() => Key;

    private async Task<string> FindRunAsync(CancellationToken cancel) => (await StartAsync(cancel).ConfigureAwait(false)).Id;

    // Throws if the key belongs to another kind of work, because keys are shared in a namespace. A chain can continue as another method, so
    // the name of its first run counts too.
    private async Task CheckHolderAsync(string id, SwimTaskAttribute method, CancellationToken cancel)
    {
        var request = new V1.GetWorkflowRequest { Namespace = _options.Namespace, WorkflowId = id, PageSize = 1 };
        var run = await _client.Caller.GetPageAsync(request, TimeSpan.Zero, null, cancel).ConfigureAwait(false);
        if (run.Name == method.Name || method.Aliases.Contains(run.Name)) return;
        if (run.Chain is { RunNumber: > 1 } chain) await CheckHolderAsync(chain.FirstId, method, cancel).ConfigureAwait(false);
        else throw Submission.CreateKeyTakenError(Key, method.Name, run, inner: null);
    }

    // A key stays taken for a while after its workflow is deleted. Callers shouldn't have to handle that as a separate case.
    private async Task<T> EndedIfDeletedAsync<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (SwimException deleted) when (deleted is { Status: StatusCode.NotFound, MayHaveArrived: false })
        {
            var message = $"The entity '{Key}' has finished and was deleted, but its key hasn't expired yet. Use another key.";
            throw new SwimException(StatusCode.FailedPrecondition, SwimErrorCodes.WorkflowEnded, message, retryable: false, inner: deleted);
        }
    }
}
