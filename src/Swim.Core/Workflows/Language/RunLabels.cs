using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Validates and converts a workflow's labels, the names and values by which users search for it. A definition stores them as a list of
/// <c>name=value</c> strings in ordinal order.
/// </summary>
internal static class RunLabels
{
    /// <summary>Validates a set of labels. Returns an error message, or null if they are valid.</summary>
    public static string? FaultOf(IReadOnlyDictionary<string, string> labels) => Validate(labels.ToArray());

    /// <inheritdoc cref="FaultOf"/>
    internal static string? Validate(ReadOnlySpan<KeyValuePair<string, string>> labels) =>
        LabelRules.FindError(labels, static name => DocumentPath.Shorten(name));

    /// <summary>
    /// Returns the definition with these labels instead of its own. If there are no labels, the definition is returned unchanged.
    /// </summary>
    public static WorkflowDefinition Put(WorkflowDefinition definition, IReadOnlyDictionary<string, string> labels) => labels.Count == 0
        ? definition
        : definition with
        {
            Labels = [.. labels.Select(static label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal)],
            Level = Math.Max(definition.Level, DocumentFormat.ControlFlow),
        };

    /// <summary>Converts <c>name=value</c> strings to a dictionary.</summary>
    public static Dictionary<string, string> ToMap(IEnumerable<string> labels)
    {
        var map = new Dictionary<string, string>();
        AddTo(map, labels);
        return map;
    }

    internal static void AddTo(IDictionary<string, string> map, IEnumerable<string> labels)
    {
        foreach (var label in labels)
        {
            var separator = label.IndexOf('=', StringComparison.Ordinal);
            map.TryAdd(separator < 0 ? label : label[..separator], label[(separator + 1)..]);
        }
    }

    internal static JsonObject? ToJson(IReadOnlyList<string> labels) =>
        labels.Count == 0 ? null : new(ToMap(labels).Select(static label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value)));

    /// <summary>Returns true if the string is a valid label name.</summary>
    public static bool IsName(string name) => LabelRules.IsValid(name, "");
}
