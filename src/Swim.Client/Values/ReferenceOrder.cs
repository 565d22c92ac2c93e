using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Client.Values;

/// <summary>
/// Repairs JSON that was written with reference preservation. Nodes may sort the members of objects, so a <c>$ref</c> can end up before
/// the object with its <c>$id</c>, but the deserializer needs the object first.
/// </summary>
internal static class ReferenceOrder
{
    /// <summary>Returns the same object graph, with each object moved to the first place that refers to it.</summary>
    public static string Repair(string json, int depthMax)
    {
        if (!json.Contains("\"$ref\"", StringComparison.Ordinal)) return json;
        var root = JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { MaxDepth = depthMax });
        var unseen = new Dictionary<string, JsonObject>(StringComparer.Ordinal);
        foreach (var current in ObjectsIn(root))
        {
            if (TextOf(current, "$id") is { } id) unseen.TryAdd(id, current);
        }

        foreach (var current in ObjectsIn(root))
        {
            if (TextOf(current, "$id") is { } id) unseen.Remove(id);
            else if (TextOf(current, "$ref") is { } reference && unseen.Remove(reference, out var definition))
                SwapMembers(current, definition);
        }

        return root!.ToJsonString(new JsonSerializerOptions(JsonSerializerOptions.Default) { MaxDepth = depthMax });
    }

    private static string? TextOf(JsonObject members, string name) =>
        members[name] is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    // Enumerates the objects in document order. An object's members are read only after it was yielded, because the caller may change them.
    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? root)
    {
        for (var pending = new Stack<JsonNode?>([root]); pending.TryPop(out var node);)
        {
            if (node is JsonObject members) yield return members;
            var parts = (node as JsonObject)?.Select(static member => member.Value) ?? node as JsonArray ?? [];
            foreach (var part in parts.Reverse()) pending.Push(part);
        }
    }

    private static void SwapMembers(JsonObject first, JsonObject second)
    {
        var (firstMembers, secondMembers) = (first.ToList(), second.ToList());
        first.Clear();
        second.Clear();
        secondMembers.ForEach(first.Add);
        firstMembers.ForEach(second.Add);
    }
}
