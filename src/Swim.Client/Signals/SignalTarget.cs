using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.Client.Workflows;
using Swim.V1;

namespace Swim.Client.Signals;

/// <summary>
/// Sends the signals of a <c>WorkflowHandle</c> or a <c>SwimEntity</c>. A workflow method can continue as a chain of new runs, so this
/// class remembers which run received the last signal, and sends the next one there directly. It is thread-safe.
/// </summary>
internal sealed class SignalTarget(SwimClient client, string @namespace, Func<CancellationToken, Task<string>> findRun)
{
    private volatile string? _lastRun;

    /// <summary>
    /// Gets whether a signal is forwarded from a run that has lost its job key to the run that has the key. Entities set this.
    /// </summary>
    public bool FollowsKey { get; init; }

    /// <summary>Gets the headers that every signal and request carries, or null.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// Sends a signal, or a request if <paramref name="waitsForReply"/> is set. If the event ID is null, one is generated.
    /// </summary>
    public Task<SignalWorkflowResponse> SendAsync(
        string name, SignalPayload payload, string? eventId, bool waitsForReply, CancellationToken cancel) =>
        SendAsync(name, payload, new AskOptions { EventId = eventId }, waitsForReply, cancel);

    /// <summary>Sends a request, and deserializes its reply.</summary>
    public Task<TReply> AskAsync<TReply>(string name, SignalPayload payload, string? eventId, CancellationToken cancel) =>
        AskAsync<TReply>(name, payload, new AskOptions { EventId = eventId }, cancel);

    /// <inheritdoc cref="AskAsync{TReply}(string, SignalPayload, string?, CancellationToken)"/>
    public async Task<TReply> AskAsync<TReply>(string name, SignalPayload payload, AskOptions options, CancellationToken cancel)
    {
        var reply = (await SendAsync(name, payload, options, waitsForReply: true, cancel).ConfigureAwait(false)).Reply;
        MaskedValues.ThrowIf(reply.Masked);
        return reply.Error is { } error
            ? throw new SwimRequestException(error.Code, error.Message)
            : client.Json.ForHandlers.Read<TReply>(reply.Json)!;
    }

    /// <summary>Returns the event ID that the application has passed, or throws if it is empty.</summary>
    public static string? ValidateEventId(string? eventId) =>
        eventId is "" ? throw new ArgumentException("An event ID can't be empty. Pass null to generate one.", nameof(eventId)) : eventId;

    /// <summary>Returns the options that the application has passed, or throws if they are invalid.</summary>
    public static AskOptions Validate(AskOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ValidateEventId(options.EventId);
        return options;
    }

    private async Task<SignalWorkflowResponse> SendAsync(
        string name, SignalPayload payload, AskOptions options, bool waitsForReply, CancellationToken cancel)
    {
        client.Transactions.Reject("send a signal or request");
        var (eventId, headers) = (options.EventId, HeadersOf(name, payload, options, waitsForReply));

        // A call with its own event ID may be a repeat. On a handle, it must start at the same run as the first call, or it could miss the
        // run that already has the signal.
        if (_lastRun is { } last && (eventId is null || FollowsKey))
        {
            try
            {
                return await SendToAsync(last).ConfigureAwait(false);
            }
            catch (SwimException deleted) when (deleted.Status == StatusCode.NotFound || CallFailure.NeedsMemberThatIsDown(deleted))
            {
                // Other senders have advanced the chain, and the remembered run has been purged since. While a member is down, the cluster
                // can only say that no running node has that run.
                _lastRun = null;
                if (deleted.MayHaveArrived) throw;
            }
            catch (SwimException ended) when (FollowsKey && ended.Code == SwimErrorCodes.WorkflowEnded)
            {
                // The remembered run may have been cancelled or replaced, and another run may have the key now.
                _lastRun = null;
            }
        }

        try
        {
            return await SendToAsync(await findRun(cancel).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (SwimException lost) when (FollowsKey && lost is { Status: StatusCode.FailedPrecondition, Holder: { } holder })
        {
            return await SendToAsync(holder).ConfigureAwait(false);
        }

        async Task<SignalWorkflowResponse> SendToAsync(string run)
        {
            var request = new SignalWorkflowRequest
            {
                Namespace = @namespace,
                WorkflowId = run,
                Name = name,
                PayloadJson = payload.Json,
                EventId = eventId ?? "",
                DeadlineUnixMs = Workflows.Replay.Step.UnixMsOf(options.Deadline),
                Headers = { headers },
            };
            var sent = waitsForReply ? client.Signals.AskAsync(request, cancel) : client.Signals.SendAsync(request, cancel);
            var response = await sent.ConfigureAwait(false);
            if (response.WorkflowId.Length > 0) _lastRun = response.WorkflowId;
            return response;
        }
    }

    // Only a request runs the enqueue callbacks. Most signals are handled with the headers of the run.
    private Dictionary<string, string> HeadersOf(string name, SignalPayload payload, AskOptions options, bool isRequest)
    {
        var chosen = new Dictionary<string, string>(Headers ?? HeaderRules.None, StringComparer.Ordinal);
        foreach (var (header, value) in options.Headers ?? HeaderRules.None) chosen[header] = value;
        if (payload.Sensitive.Length > 0)
            chosen[SensitivePaths.Header] = SensitivePaths.Union(SensitiveHeader.PathsIn(chosen), payload.Sensitive);
        if (isRequest) return client.Environment.Hooks.HeadersOfRequest(name, @namespace, chosen);
        var validated = new Dictionary<string, string>(StringComparer.Ordinal);
        HeaderRules.ValidateAndCopy(validated, chosen!, name);
        return validated;
    }
}
