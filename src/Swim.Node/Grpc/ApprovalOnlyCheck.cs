using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Limits the signal of a caller who may approve but not signal. Such a caller can only say yes or no, in their own name, to an approval
/// that the run is waiting for. Any other signal or payload could tell the run what to do.
/// </summary>
internal static class ApprovalOnlyCheck
{
    /// <summary>Returns the payload to send, in which <c>by</c> is the caller's name.</summary>
    /// <param name="signal">The signal.</param>
    /// <param name="payload">The signal's payload, as JSON.</param>
    /// <param name="run">The list entry of the signal's run, with details, or null if there is no such run.</param>
    /// <param name="caller">The caller.</param>
    public static string Apply(SignalWorkflowRequest signal, ReadOnlySpan<byte> payload, WorkflowSummary? run, ApiCall caller)
    {
        if (signal is not { WaitMs: 0, Headers.Count: 0 }) caller.RequireAction(ActionGrants.Signal);
        // A child workflow method receives its own signals, so its waits name it as their receiver.
        var waits = run?.Details.Waits.Where(wait => wait.WorkflowId.Length == 0 || wait.WorkflowId == run.WorkflowId) ?? [];
        if (!waits.Any(wait => wait.Approval && wait.Event == signal.Name))
        {
            var among = run?.Details.WaitCount > run?.Details.Waits.Count ? " among its first waits. Answer those first" : "";
            throw Deny($"The run isn't waiting for an approval named '{signal.Name}'{among}. Any other signal needs the action signal.");
        }

        if (JsonNode.Parse(payload, documentOptions: new() { MaxDepth = int.MaxValue }) is not JsonObject answer || !IsAnswer(answer))
            throw Deny("""Send {"approved": true} or false, with an optional "comment". Other payloads need the action signal.""");
        answer["by"] = caller.ForwardedName ?? caller.Name;
        return answer.ToJsonString();

        Exception Deny(string message) => caller.Deny(Denial.Forbidden(message));
    }

    private static bool IsAnswer(JsonObject answer) => answer.ContainsKey("approved") && answer.All(static member => member switch
    {
        { Key: "approved", Value: JsonValue value } => value.TryGetValue<bool>(out _),
        { Key: "comment" or "by", Value: JsonValue value } => value.TryGetValue<string>(out _),
        _ => false,
    });
}
