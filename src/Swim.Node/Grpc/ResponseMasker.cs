using System.Collections;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Http;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Masks the sensitive values in a response about one workflow, if the caller displays it to a person. Programs get the real values.
/// </summary>
/// <remarks>
/// The sensitive paths are read after the response was built. A decision stores its paths together with its values, so the paths then cover
/// everything in the response. If they can't be read, the call fails.
/// </remarks>
internal sealed class ResponseMasker(IApiNode node, ServerCallContext context)
{
    private static readonly string[] TextFields = ["message", "text", "summary", "stdout", "stderr", "output_error", "blocked_message"];

    /// <summary>Returns true for a call from the dashboard or the CLI.</summary>
    public static bool IsRequested(ServerCallContext context) =>
        (context is HttpCall call ? call.Http : context.GetHttpContext()).Request.Headers.ContainsKey(SensitivePaths.MaskingHeader);

    /// <summary>Returns the response itself, or a masked copy if the workflow has sensitive values.</summary>
    public async Task<T> MaskAsync<T>(IMessage request, T response)
    {
        if (SubjectOf(request, response) is not var (@namespace, id, task)) return response;
        if (await FindMaskAsync(@namespace, id, task).ConfigureAwait(false) is not { } mask) return response;

        // A watch keeps the messages that it has sent, to compare them with later ones.
        var original = (IMessage)response!;
        var copy = original.Descriptor.Parser.ParseFrom(original.ToByteArray());
        Hide(copy, mask);
        return (T)copy;
    }

    /// <summary>Returns a stream that masks the events of a watch.</summary>
    public IServerStreamWriter<T> Wrap<T>(IMessage request, IServerStreamWriter<T> responses) =>
        request is WatchWorkflowRequest watch ? new MaskingWriter<T>(this, watch.Clone(), responses) : responses;

    private static (string Namespace, string Id, string Task)? SubjectOf(IMessage request, object? response) => (request, response) switch
    {
        (GetWorkflowRequest get, Workflow run) => (get.Namespace, run.WorkflowId, get.TaskId),
        (WatchWorkflowRequest watch, _) => (watch.Namespace, watch.WorkflowId, ""),
        (GetInputRequest input, _) => (input.Namespace, input.WorkflowId, input.TaskId),
        (GetLogsRequest logs, _) => (logs.Namespace, logs.WorkflowId, logs.TaskId),
        (GetHistoryRequest history, _) => (history.Namespace, history.WorkflowId, ""),
        (GetWorkflowStatusRequest status, _) => (status.Namespace, status.WorkflowId, ""),
        (ListStepsRequest steps, _) => (steps.Namespace, steps.WorkflowId, ""),
        (ExplainWorkflowRequest explain, _) => (explain.Namespace, explain.WorkflowId, ""),
        (SubmitWorkflowRequest submit, SubmitWorkflowResponse { Ended: { } run }) => (submit.Namespace, run.WorkflowId, ""),
        (EnqueueJobRequest job, SubmitWorkflowResponse { Ended: { } run }) => (job.Namespace, run.WorkflowId, ""),
        (SignalWorkflowRequest signal, SignalWorkflowResponse { Reply: not null } sent) => (signal.Namespace, sent.WorkflowId, ""),
        _ => null,
    };

    // Fields are chosen by name, so that a new field with JSON is masked without a change here.
    private static void Hide(IMessage message, SensitiveMask mask)
    {
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            switch (field.Accessor.GetValue(message))
            {
                case string { Length: > 0 } text:
                    field.Accessor.SetValue(message, Hide(field, text, mask));
                    break;
                case IMessage inner:
                    Hide(inner, mask);
                    break;
                case IList items:
                    foreach (var item in items.OfType<IMessage>()) Hide(item, mask);
                    break;
            }
        }
    }

    private static string Hide(FieldDescriptor field, string text, SensitiveMask mask) => field.Name switch
    {
        "document_json" => Encoding.UTF8.GetString(mask.HideInDocument(Encoding.UTF8.GetBytes(text))),
        _ when field.Name.EndsWith("json", StringComparison.Ordinal) =>
            Encoding.UTF8.GetString(mask.HideInJson(Encoding.UTF8.GetBytes(text))),
        _ => TextFields.Contains(field.Name) ? mask.HideInText(text) : text,
    };

    private async Task<SensitiveMask?> FindMaskAsync(string @namespace, string id, string task)
    {
        var command = new InputCommand(RequestText.NamespaceOf(@namespace, context), RequestText.IdOf(id), "", 0) { MaskedTask = task };
        var shown = await new CoreCalls(node).SendAsync<InputShown>(command, context).ConfigureAwait(false);
        return SensitiveMask.Of(JobMapping.HeadersOf(shown.Headers).GetValueOrDefault(SensitivePaths.Header, ""), shown.Input.Span);
    }

    private sealed class MaskingWriter<T>(ResponseMasker masker, WatchWorkflowRequest watch, IServerStreamWriter<T> responses)
        : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions
        {
            get => responses.WriteOptions;
            set => responses.WriteOptions = value;
        }

        public async System.Threading.Tasks.Task WriteAsync(T message)
        {
            // The next run of a chain starts with a snapshot.
            if (message is WatchWorkflowResponse { Snapshot.WorkflowId: [_, ..] id }) watch.WorkflowId = id;
            await responses.WriteAsync(await masker.MaskAsync(watch, message).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }
}
