using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <content>Calls that change a workflow which is there.</content>
internal sealed partial class WorkflowsService
{
    public override async Task<SignalWorkflowResponse> SignalWorkflow(SignalWorkflowRequest request, ServerCallContext context)
    {
        Check("event_id", request.EventId);
        if (!WaitTerms.IsName(request.Name)) throw ApiErrors.Invalid($"name must have {WaitTerms.NameRule}: give the event of 'wait_for'.");
        var eventId = request.EventId.Length > 0 ? request.EventId : Guid.NewGuid().ToString("N");
        var (@namespace, id) = (NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        var command = new SignalCommand(@namespace, id, request.Name, eventId, PayloadOf(request)) { By = ApiCall.Of(context)?.ActOn(id) };
        var reply = await AskAsync<Submitted>(command, Patience, context).ConfigureAwait(false);
        return new SignalWorkflowResponse { EventId = eventId, Acked = ProtoMapping.ToProto(reply.Acked), Existing = reply.Existing };
    }

    private static byte[] PayloadOf(SignalWorkflowRequest request)
    {
        var payload = CanonicalJson.Write(ReadInput(request.PayloadJson, "payload_json").Value);
        return payload.Length <= SignalCommand.PayloadBytesMax ? payload : throw ApiErrors.Invalid(
            $"The payload has {payload.Length} bytes; the limit is {SignalCommand.PayloadBytesMax}. Pass large data by reference.");
    }
}
