using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Values;

/// <summary>
/// Repairs JSON that was written with reference preservation. Nodes sort the members of objects, so a <c>$ref</c> can end up before the
/// object with its <c>$id</c>, but the deserializer needs the object first.
/// </summary>
internal static class ReferenceOrder
{
    /// <summary>Returns the same object graph, with each object moved to the first place that refers to it.</summary>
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

    // Enumerates the objects in document order. An object's members are read only after it was yielded, because the caller may change them.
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
