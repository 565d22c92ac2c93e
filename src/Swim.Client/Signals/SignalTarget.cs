using Grpc.Core;
using Swim.V1;

namespace Swim.Client.Signals;

/// <summary>
/// Remembers which run of a chain took the last signal of a handle or an entity, so that the next signal goes there directly. It is
/// thread-safe.
/// </summary>
internal sealed class SignalTarget(SwimClient client, string @namespace, Func<CancellationToken, Task<string>> findRun)
{
    private volatile string? _lastRun;

    /// <summary>True if a signal follows a run that has lost its key to the run that has the key.</summary>
    public bool FollowsKey { get; init; }

    /// <summary>Sends a signal, or a request if <paramref name="waitsForReply"/> is set. A null event ID stands for a new one.</summary>
    public async Task<SignalWorkflowResponse> SendAsync(
        string name, string payloadJson, string? eventId, bool waitsForReply, CancellationToken cancel)
    {
        // A repeated call must start at the same run as the first, or it could miss the run that already has the signal.
        if (_lastRun is { } last && (eventId is null || FollowsKey))
        {
            try
            {
                return await SendToAsync(last).ConfigureAwait(false);
            }
            catch (SwimException deleted) when (deleted.Status == StatusCode.NotFound)
            {
                // Other senders have moved the chain on, and the remembered run has expired since.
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

    /// <summary>Returns an event ID that the application has passed, or throws if it is empty.</summary>
    public static string? Checked(string? eventId) =>
        eventId is "" ? throw new ArgumentException("An event ID can't be empty. Pass null to generate one.", nameof(eventId)) : eventId;
}
