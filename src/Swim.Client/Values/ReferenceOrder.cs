using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Values;

/// <summary>Nodes sort names, so a <c>$ref</c> may come before the object with its <c>$id</c>. Reading needs the object first.</summary>
internal static class ReferenceOrder
{
    /// <summary>The same graph, with each object at the first place that means it.</summary>
    public static string Mend(string json, int depthMax)
    {
        if (!json.Contains("\"$ref\"", StringComparison.Ordinal)) return json;
        var root = JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = depthMax });
        var unseen = new Dictionary<string, JsonObject>(StringComparer.Ordinal);
        foreach (var one in ObjectsIn(root))
        {
            if (TextOf(one, "$id") is { } id) unseen.TryAdd(id, one);
        }

        foreach (var one in ObjectsIn(root))
        {
            if (TextOf(one, "$id") is { } id) unseen.Remove(id);
            else if (TextOf(one, "$ref") is { } wanted && unseen.Remove(wanted, out var meant)) Exchange(one, meant);
        }

        return root!.ToJsonString(new JsonSerializerOptions(JsonSerializerOptions.Default) { MaxDepth = depthMax });
    }

    private static string? TextOf(JsonObject members, string name) =>
        members[name] is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    // In the order of the text. The members of an object are looked at only after the caller has had it, and may have changed it.
    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? root)
    {
        for (var open = new Stack<JsonNode?>([root]); open.TryPop(out var node);)
        {
            if (node is JsonObject members) yield return members;
            var parts = (node as JsonObject)?.Select(static member => member.Value) ?? node as JsonArray ?? [];
            foreach (var part in parts.Reverse()) open.Push(part);
        }
    }

    private static void Exchange(JsonObject one, JsonObject other)
    {
        var (ofOne, ofOther) = (one.ToList(), other.ToList());
        one.Clear();
        other.Clear();
        ofOther.ForEach(one.Add);
        ofOne.ForEach(other.Add);
    }
}
