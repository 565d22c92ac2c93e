using System.Text;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows;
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

    public override async Task<RetryWorkflowResponse> RetryWorkflow(RetryWorkflowRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        if (request.WithDependents && request.TaskId.Length == 0)
            throw ApiErrors.Invalid("with_dependents needs task_id: name the first task.");
        var command = new RetryCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), request.TaskId)
        {
            WithDependents = request.WithDependents,
            NewKey = request.NewKey,
            IsDryRun = request.DryRun,
        };
        var done = await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false);
        return new RetryWorkflowResponse { Tasks = { done.Tasks }, TaskCount = done.Count, Acked = ProtoMapping.ToProto(done.Acked) };
    }

    public override Task<OperationResponse> PauseWorkflow(PauseWorkflowRequest request, ServerCallContext context) =>
        SetPauseAsync(request, isPaused: true, context);

    public override Task<OperationResponse> ResumeWorkflow(PauseWorkflowRequest request, ServerCallContext context) =>
        SetPauseAsync(request, isPaused: false, context);

    public override async Task<OperationResponse> DeleteWorkflow(DeleteWorkflowRequest request, ServerCallContext context)
    {
        var command = new DeleteCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        return ResponseOf(await OperateAsync(command, "", "", context).ConfigureAwait(false));
    }

    public override async Task<GetHistoryResponse> GetHistory(GetHistoryRequest request, ServerCallContext context)
    {
        Check("task_id", request.TaskId);
        var command = HistoryMapping.FromProto(request, NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId));
        return HistoryMapping.ToProto(await AskAsync<HistoryShown>(command, Patience, context).ConfigureAwait(false));
    }

    private async Task<OperationResponse> SetPauseAsync(PauseWorkflowRequest request, bool isPaused, ServerCallContext context)
    {
        var command = new PauseCommand(NamespaceOf(request.Namespace, context), IdOf(request.WorkflowId), isPaused);
        return ResponseOf(await OperateAsync(command, request.RequestId, request.Reason, context).ConfigureAwait(false));
    }

    private Task<Operated> OperateAsync(OperateCommand command, string requestId, string reason, ServerCallContext context)
    {
        Check("request_id", requestId);
        if (Encoding.UTF8.GetByteCount(reason) > OperateCommand.ReasonBytesMax)
            throw ApiErrors.Invalid($"reason must have at most {OperateCommand.ReasonBytesMax} bytes.");
        command = command with { RequestId = requestId.Length > 0 ? requestId : Guid.NewGuid().ToString("N"), Reason = reason };
        return AskAsync<Operated>(command with { By = ApiCall.Of(context)?.ActOn(command.Id) }, Patience, context);
    }

    private static OperationResponse ResponseOf(Operated done) => new() { Acked = ProtoMapping.ToProto(done.Acked) };

    private static WorkflowDefinition WithLabels(WorkflowDefinition definition, IReadOnlyDictionary<string, string> given)
    {
        var labels = RunLabels.ToMap(definition.Labels);
        foreach (var (name, value) in given) labels[name] = value;
        return RunLabels.FaultOf(labels) is { } fault ? throw ApiErrors.Invalid(fault) : RunLabels.Put(definition, labels);
    }

    private static byte[] PayloadOf(SignalWorkflowRequest request)
    {
        var payload = CanonicalJson.Write(ReadInput(request.PayloadJson, "payload_json").Value);
        return payload.Length <= SignalCommand.PayloadBytesMax ? payload : throw ApiErrors.Invalid(
            $"The payload has {payload.Length} bytes; the limit is {SignalCommand.PayloadBytesMax}. Pass large data by reference.");
    }
}
