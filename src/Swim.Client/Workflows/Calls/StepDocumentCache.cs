using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Writes the document and the input for each call of a workflow method. For each handler, it caches the document of the last call without
/// options or a compensation, because the next call usually has the same document.
/// </summary>
internal sealed class StepDocumentCache(JsonSerializerOptions json)
{
    private readonly ConcurrentDictionary<SwimTaskAttribute, (JsonObject References, string Document)> _lastByHandler =
        new(ReferenceEqualityComparer.Instance);

    public (string Document, string Input) Write(StepCall call, StepOptions options, bool isReplay)
    {
        // A replay needs no document, but it still writes a compensation, because a lazy query in its arguments may change the method's
        // state.
        if (isReplay)
        {
            if (call.Undo is not null) EvaluateUndo(call, options);
            return ("", call.Arguments.InputJson);
        }

        var isPlain = call is { Inputs: not null, Undo: null } && options == StepOptions.Default;
        if (isPlain && _lastByHandler.TryGetValue(call.Task, out var last)
            && JsonNode.DeepEquals(last.References, call.Arguments.References))
            return (last.Document, call.Arguments.InputJson);
        var written = new StepDocument(call, options, json).Write(isReplay: false);
        if (isPlain) _lastByHandler[call.Task] = (call.Arguments.References, written.Document);
        return written;
    }

    private void EvaluateUndo(StepCall call, StepOptions options)
    {
        try
        {
            FlowConstants.WithoutChecks(json, () => new StepDocument(call, options, json).Write(isReplay: true));
        }
        catch (InvalidOperationException)
        {
            // The step keeps its stored compensation, even if that refers to a member that is no longer serialized.
        }
    }
}
