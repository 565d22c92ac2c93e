using System.Collections;
using System.Collections.Concurrent;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Masks the sensitive values in a response, if the caller asks for that or lacks the grant to reveal them.
/// </summary>
/// <remarks>
/// The sensitive paths are read after the response was built. A decision stores its paths together with its values, so the paths then cover
/// everything in the response. If they can't be read, the call fails. A response of a method that this class doesn't know loses all values
/// in its JSON.
/// </remarks>
internal sealed class ResponseMasker(IApiNode node, ServerCallContext context)
{
    private static readonly ConcurrentDictionary<MessageDescriptor, bool> HasJsonByType = new();

    /// <summary>Returns true for a call from the dashboard or the CLI, and for a caller that may not get sensitive values.</summary>
    public static bool Applies(ServerCallContext context) => ApiCall.Of(context) is { Grants.MayReveal: false }
        || (context is not DirectContext && (context is HttpCall call ? call.Http : context.GetHttpContext())
            .Request.Headers.ContainsKey(SensitivePaths.MaskingHeader));

    /// <summary>Returns true if a message can contain JSON at any depth.</summary>
    public static bool HasJson(MessageDescriptor type) => HasJsonByType.GetOrAdd(type, static root => HasJson(root, []));

    /// <summary>Masks a message in place. Fields are chosen by name, so that a new one is masked without a change here.</summary>
    public static void Hide(IMessage message, SensitiveMask mask)
    {
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            switch (field.Accessor.GetValue(message))
            {
                case string { Length: > 0 } text when Hide(message, field, text, mask) is var hidden && hidden != text:
                    field.Accessor.SetValue(message, hidden);
                    if (IsJson(field)) message.Descriptor.FindFieldByName("masked")?.Accessor.SetValue(message, true);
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

    /// <summary>Returns the response itself, or a masked copy if the workflow has sensitive values.</summary>
    public async Task<T> MaskAsync<T>(IMessage request, T response)
    {
        var original = (IMessage)response!;
        if (await FindMaskAsync(request, original).ConfigureAwait(false) is not { } mask) return response;

        // A watch keeps the messages that it has sent, to compare them with later ones.
        var copy = original.Descriptor.Parser.ParseFrom(original.ToByteArray());
        Hide(copy, mask);
        return (T)copy;
    }

    /// <summary>Rejects a call for data that can't be masked, if the workflow has marks and the caller may not reveal them.</summary>
    public async System.Threading.Tasks.Task RequireRevealAsync(string @namespace, string id)
    {
        if (ApiCall.Of(context) is not { Grants.MayReveal: false } call) return;
        if (await FindMaskAsync(@namespace, id, "").ConfigureAwait(false) is not null)
            throw call.Deny(call.MissingPermission("the action reveal, because the run has sensitive values"));
    }

    /// <summary>Returns a stream that masks the events of a watch.</summary>
    public IServerStreamWriter<T> Wrap<T>(IMessage request, IServerStreamWriter<T> responses) =>
        new MaskingWriter<T>(this, request is WatchWorkflowRequest watch ? watch.Clone() : request, responses);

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

    private static bool IsJson(FieldDescriptor field) => field.Name.EndsWith("json", StringComparison.Ordinal);

    private static bool HasJson(MessageDescriptor type, HashSet<MessageDescriptor> seen) => seen.Add(type) && type.Fields
        .InFieldNumberOrder().Any(field => IsJson(field) || (field.FieldType == FieldType.Message && HasJson(field.MessageType, seen)));

    private static string Hide(IMessage owner, FieldDescriptor field, string text, SensitiveMask mask) => field.Name switch
    {
        "document_json" => Encoding.UTF8.GetString(mask.HideInDocument(Encoding.UTF8.GetBytes(text))),
        _ when IsJson(field) => Encoding.UTF8.GetString(mask.HideInJson(Encoding.UTF8.GetBytes(text))),
        "message" or "stdout" or "stderr" or "output_error" or "blocked_message" => mask.HideInText(text),
        "text" when MayQuoteValues(owner) => mask.HideInText(text),
        "summary" => mask.HideInText(text) is var hidden and not SensitiveRemnants.Withheld ? hidden : SensitiveCopies.Placeholder,
        "input_summary" when mask.IsIncomplete => SensitiveCopies.Placeholder,
        "text" or "input_summary" => mask.HideCopies(text),
        _ => text,
    };

    // Other descriptions quote neither an error nor a payload, so they needn't be withheld.
    private static bool MayQuoteValues(IMessage owner) => owner is TaskLogEntry
        or V1.TaskExplanation { State: V1.TaskState.Failed or V1.TaskState.Cancelled }
        or V1.HistoryEntry { Kind: V1.HistoryKind.Failed or V1.HistoryKind.Lost or V1.HistoryKind.Cancelled }
        or V1.HistoryEntry { Kind: V1.HistoryKind.Snoozed or V1.HistoryKind.Event };

    private async Task<SensitiveMask?> FindMaskAsync(IMessage request, IMessage response)
    {
        // The status may be that of a later run, which can have more marks.
        if (request is GetWorkflowStatusRequest { FollowChain: true } status)
        {
            var get = new GetWorkflowRequest { Namespace = status.Namespace, WorkflowId = status.WorkflowId, FollowChain = true };
            (request, get.PageSize) = (get, 1);
            response = await new WorkflowsService(node).GetWorkflow(get, context).ConfigureAwait(false);
        }

        if (SubjectOf(request, response) is var (@namespace, id, task))
            return await FindMaskAsync(@namespace, id, task).ConfigureAwait(false);
        return response switch
        {
            // These have no values, or their services protect them.
            SubmitWorkflowResponse { Ended: null } or SignalWorkflowResponse { Reply: null } or Schedule or ListSchedulesResponse => null,
            GetJournalResponse => null,
            SubmitWorkflowsResponse batch when batch.Answers.All(static answer => answer.Submitted?.Ended is null) => null,
            _ => HasJson(response.Descriptor) ? SensitiveMask.Everything : null,
        };
    }

    private async Task<SensitiveMask?> FindMaskAsync(string @namespace, string id, string task)
    {
        var command = new InputCommand(RequestText.NamespaceOf(@namespace, context), RequestText.IdOf(id), "", 0) { MaskedTask = task };
        var shown = await new CoreCalls(node).SendAsync<InputShown>(command, context).ConfigureAwait(false);
        var paths = JobMapping.HeadersOf(shown.Headers).GetValueOrDefault(SensitivePaths.Header, "");
        return paths.Length > 0 && shown.Input.IsEmpty ? SensitiveMask.Everything : SensitiveMask.Of(paths, shown.Input.Span);
    }

    private sealed class MaskingWriter<T>(ResponseMasker masker, IMessage request, IServerStreamWriter<T> responses)
        : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions
        {
            get => responses.WriteOptions;
            set => responses.WriteOptions = value;
        }

        public System.Threading.Tasks.Task WriteAsync(T message, CancellationToken cancellationToken) =>
            WriteAsync(message).WaitAsync(cancellationToken);

        public async System.Threading.Tasks.Task WriteAsync(T message)
        {
            // The next run of a chain starts with a snapshot.
            if (request is WatchWorkflowRequest watch && message is WatchWorkflowResponse { Snapshot.WorkflowId: [_, ..] id })
                watch.WorkflowId = id;
            await responses.WriteAsync(await masker.MaskAsync(request, message).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }
}
