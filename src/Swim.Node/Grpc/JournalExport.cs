using System.Text.Json;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves <c>GetJournal</c>. It gives a client the same journal that a worker would receive for a run of a workflow method, so that the
/// client can replay the run elsewhere.
/// </summary>
internal static class JournalExport
{
    public static async Task<V1.GetJournalResponse> ReadAsync(CoreCalls core, V1.GetJournalRequest request, ServerCallContext context)
    {
        var space = RequestText.NamespaceOf(request.Namespace, context);
        var id = RequestText.IdOf(request.WorkflowId);
        var page = await core.SendAsync<JournalPage>(new ReadJournalCommand(space, id, request.After, 0), context).ConfigureAwait(false);
        var response = new V1.GetJournalResponse { Page = JournalMapping.ToProto(page) };

        // Only the first page describes the run.
        if (request.After != 0) return response;

        var input = await core.SendAsync<InputShown>(new InputCommand(space, id, "", 0), context).ConfigureAwait(false);
        response.Run = new V1.JournalRun { Namespace = space, WorkflowId = id.ToString(), Tool = FindMethodName(input.Definition) };
        if (!input.Headers.IsEmpty) response.Run.Headers.Add(JobMapping.HeadersOf(input.Headers));
        return response;
    }

    private static string FindMethodName(ReadOnlyMemory<byte> definition)
    {
        using var document = JsonDocument.Parse(definition, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        var method = document.RootElement.GetProperty("tasks").EnumerateArray().First(static task => task.TryGetProperty("replay", out _));
        return method.GetProperty("tool").GetString()!;
    }
}
