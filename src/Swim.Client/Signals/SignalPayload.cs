using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swim.Client.Values;

namespace Swim.Client.Signals;

/// <summary>Holds the JSON of a signal or request, and the list of its sensitive paths. A plain JSON string has none.</summary>
internal readonly partial record struct SignalPayload(string Json, string Sensitive)
{
    public static implicit operator SignalPayload(string json) => new(json, "");

    public static SignalPayload Of<T>(T payload, ValueJson json) =>
        new(WithOmittedAnswer(json.Write(payload, typeof(T)), payload, json.Options), SensitiveMembers.In(typeof(T), json.Options));

    /// <summary>
    /// Restores the omitted members of a payload that has only <c>by</c> and <c>comment</c>. Such a payload approves, and a rejection would
    /// look just like it if the JSON options omit default values.
    /// </summary>
    public static string WithOmittedAnswer(string written, object? payload, JsonSerializerOptions options)
    {
        if (payload is null || !StartsWithSignature().IsMatch(written) || JsonNode.Parse(written) is not JsonObject members) return written;
        if (!members.All(static member => member.Key.ToUpperInvariant() is "BY" or "COMMENT")) return written;
        var omitted = options.GetTypeInfo(payload.GetType()).Properties
            .Where(property => property is { Get: not null, IsExtensionData: false } && !members.ContainsKey(property.Name))
            .Where(property => IsDefault(property.Get!(payload))).ToList();
        foreach (var property in omitted)
            members[property.Name] = JsonSerializer.SerializeToNode(property.Get!(payload), property.PropertyType, options);
        return omitted.Count == 0 ? written : members.ToJsonString();
    }

    private static bool IsDefault(object? value) =>
        value is null || (value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType())));

    [GeneratedRegex("""^\{\s*"(by|comment)"\s*:""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex StartsWithSignature();
}
