using System.Text.Json;

namespace Swim.Cli.Commands;

/// <summary>Reads labels or headers from a JSON object, which can express the names and values that NAME=VALUE can't.</summary>
internal static class JsonPairs
{
    /// <summary>Returns null unless the text is an object of one or more strings.</summary>
    public static List<(string Name, string Value)>? Read(string text)
    {
        if (!text.AsSpan().TrimStart().StartsWith('{')) return null;
        try
        {
            var members = JsonElement.Parse(text).EnumerateObject().ToList();
            return members.Count > 0 && members.TrueForAll(static member => member.Value.ValueKind == JsonValueKind.String)
                ? members.ConvertAll(static member => (member.Name, member.Value.GetString()!))
                : null;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            // The last two mean an unpaired surrogate.
            return null;
        }
    }
}
