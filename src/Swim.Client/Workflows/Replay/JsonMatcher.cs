using System.Globalization;
using System.Text.Json;
using Swim.Client.Values;
using Swim.Client.Workflows.Calls;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Compares the JSON that replayed code writes with the JSON in the journal. It tolerates a node's different member order and number
/// formats, and members that were added to or removed from a type.
/// </summary>
internal static class JsonMatcher
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    public static JsonElement Parse(string json) => JsonElement.Parse(json.Length > 0 ? json : "null", AnyDepth);

    /// <summary>Returns a hash that is the same, within this process, for equal values with the same members.</summary>
    public static int HashOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            MembersOf(value).Aggregate(1, static (sum, member) => sum + HashCode.Combine(member.Name, HashOf(member.Value))),
        JsonValueKind.Array => value.EnumerateArray().Aggregate(2, static (hash, item) => HashCode.Combine(hash, HashOf(item))),
        JsonValueKind.String => QuotedDouble(value)?.GetHashCode() ?? HashCode.Combine(value.GetString()),
        JsonValueKind.Number => value.TryGetDouble(out var number) ? number.GetHashCode() : 0,
        var kind => (int)kind,
    };

    /// <summary>Returns the path and the hash of each string, number and literal in a value.</summary>
    public static IEnumerable<(string Path, int Hash)> ValuesOf(JsonElement value, string path = "") => value.ValueKind switch
    {
        JsonValueKind.Object => MembersOf(value).SelectMany(member => ValuesOf(member.Value, $"{path}.{member.Name}")),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, index) => ValuesOf(item, $"{path}[{index}]")),
        _ => [(path, HashOf(value))],
    };

    /// <summary>
    /// Returns the path of the first difference, such as <c>.lines[2].price</c>, or null. Members that only one side has are ignored.
    /// </summary>
    public static string? FindDifference(JsonElement replayed, JsonElement stored) => (replayed.ValueKind, stored.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) => CompareObjects(replayed, stored),
        (JsonValueKind.Array, JsonValueKind.Array) => replayed.GetArrayLength() == stored.GetArrayLength()
            ? CompareArrays(replayed, stored)
            : "",
        (JsonValueKind.Number, JsonValueKind.String) =>
            replayed.TryGetDouble(out var number) && number.Equals(QuotedDouble(stored)) ? null : "",
        _ => JsonElement.DeepEquals(replayed, stored) || WasStoredWithoutData(replayed, stored) ? null : "",
    };

    // Journals from before 0.8 have a double near the limits of its range as a string, such as "5E-324".
    private static double? QuotedDouble(JsonElement text) =>
        double.TryParse(text.GetString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && Math.Abs(number) is >= 1e308 or (> 0 and < 1e-290) ? number : null;

    // Journals from before 0.6 have a Newtonsoft.Json token as nested empty arrays, and a StringBuilder as its length and capacities.
    private static bool WasStoredWithoutData(JsonElement replayed, JsonElement stored) => stored.ValueKind switch
    {
        // A token had one array for each of its properties, so a scalar looks like an empty list.
        JsonValueKind.Array => NewtonsoftTokenConverter.AreInUse && HasOnlyArrays(stored)
            && stored.GetArrayLength() == (replayed.ValueKind == JsonValueKind.Object ? replayed.GetPropertyCount() : 0),
        JsonValueKind.Object => replayed.ValueKind == JsonValueKind.String && stored.GetPropertyCount() is 2 or 3
            && stored.EnumerateObject().All(static member => member.Name.EndsWith("Capacity", StringComparison.OrdinalIgnoreCase)
                || member.Name.Equals("Length", StringComparison.OrdinalIgnoreCase)),
        _ => false,
    };

    private static bool HasOnlyArrays(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array && value.EnumerateArray().All(HasOnlyArrays);

    private static IEnumerable<JsonProperty> MembersOf(JsonElement value) =>
        value.EnumerateObject().Where(static member => !member.NameEquals(StepDocument.ExtraMember));

    private static string? CompareObjects(JsonElement replayed, JsonElement stored)
    {
        var storedMembers = new Dictionary<string, JsonElement>();
        foreach (var member in MembersOf(stored)) storedMembers[member.Name] = member.Value;

        // Objects with no member in common differ. They are dictionaries with different keys, not two versions of one type.
        if (storedMembers.Count > 0 && MembersOf(replayed).Any()
            && !MembersOf(replayed).Any(member => storedMembers.ContainsKey(member.Name)))
            return "";
        foreach (var member in MembersOf(replayed))
        {
            if (storedMembers.TryGetValue(member.Name, out var other) && FindDifference(member.Value, other) is { } path)
                return $".{member.Name}{path}";
        }

        return null;
    }

    private static string? CompareArrays(JsonElement replayed, JsonElement stored)
    {
        foreach (var (index, (item, other)) in replayed.EnumerateArray().Zip(stored.EnumerateArray()).Index())
        {
            if (FindDifference(item, other) is { } path) return $"[{index}]{path}";
        }

        return null;
    }
}
