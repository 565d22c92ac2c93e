using Grpc.Core;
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

    /// <summary>
    /// Sends a signal, or a request if <paramref name="waitsForReply"/> is set. If the event ID is null, one is generated.
    /// </summary>
    public async Task<SignalWorkflowResponse> SendAsync(
        string name, string payloadJson, string? eventId, bool waitsForReply, CancellationToken cancel)
    {
        // A call with its own event ID may be a repeat. On a handle, it must start at the same run as the first call, or it could miss the
        // run that already has the signal.
        if (_lastRun is { } last && (eventId is null || FollowsKey))
        {
            try
            {
                return await SendToAsync(last).ConfigureAwait(false);
            }
            catch (SwimException deleted) when (deleted.Status == StatusCode.NotFound)
            {
                // Other senders have advanced the chain, and the remembered run has been purged since.
                _lastRun = null;
                if (deleted.MayHaveArrived) throw;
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
                PayloadJson = payloadJson,
                EventId = eventId ?? "",
            };
            var sent = waitsForReply ? client.Signals.AskAsync(request, cancel) : client.Signals.SendAsync(request, cancel);
            var response = await sent.ConfigureAwait(false);
            if (response.WorkflowId.Length > 0) _lastRun = response.WorkflowId;
            return response;
        }
    }

    /// <summary>Sends a request, and deserializes its reply.</summary>
    public async Task<TReply> AskAsync<TReply>(string name, string payloadJson, string? eventId, CancellationToken cancel)
    {
        var reply = (await SendAsync(name, payloadJson, eventId, waitsForReply: true, cancel).ConfigureAwait(false)).Reply;
        return reply.Error is { } error
            ? throw new Workflows.SwimRequestException(error.Code, error.Message)
            : client.Json.ForHandlers.Read<TReply>(reply.Json)!;
    }

    /// <summary>Returns the event ID that the application has passed, or throws if it is empty.</summary>
    public static string? ValidateEventId(string? eventId) =>
        eventId is "" ? throw new ArgumentException("An event ID can't be empty. Pass null to generate one.", nameof(eventId)) : eventId;
}
