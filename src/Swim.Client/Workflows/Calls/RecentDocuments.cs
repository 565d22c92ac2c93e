using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Workflows.Calls;

/// <summary>Writes the documents of calls. It keeps that of each handler's last plain call, since the next is usually the same.</summary>
internal sealed class RecentDocuments(JsonSerializerOptions json)
{
    private readonly ConcurrentDictionary<SwimTaskAttribute, (JsonObject References, string Document)> _last =
        new(ReferenceEqualityComparer.Instance);

    public (string Document, string Input) Write(StepCall call, StepOptions options, bool isReplay)
    {
        // A replay writes an undo too, because a query among its arguments may change the method's state.
        if (isReplay && call.Undo is null) return ("", call.Arguments.InputJson);
        var isPlain = call is { Inputs: not null, Undo: null } && options == StepOptions.Default;
        if (isPlain && _last.TryGetValue(call.Task, out var last) && JsonNode.DeepEquals(last.References, call.Arguments.References))
            return (last.Document, call.Arguments.InputJson);
        var written = new StepDocument(call, options, json).Write(isReplay);
        if (isPlain) _last[call.Task] = (call.Arguments.References, written.Document);
        return written;
    }
}
