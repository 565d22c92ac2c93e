using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>
/// Validates and converts a workflow's labels, the names and values by which users search for it. A definition stores them as a list of
/// <c>name=value</c> strings in ordinal order.
/// </summary>
public static class RunLabels
{
    /// <summary>The maximum number of labels of a workflow.</summary>
    public const int CountMax = 32;

    // The size limit for all labels together. It is small because one reply can list 1,000 workflows with their labels.
    internal const int BytesMax = 2_048;

    /// <summary>Validates a set of labels. Returns an error message, or null if they are valid.</summary>
    public static string? FaultOf(IReadOnlyDictionary<string, string> labels) => FaultIn(labels.ToArray());

    /// <inheritdoc cref="FaultOf"/>
    internal static string? FaultIn(ReadOnlySpan<KeyValuePair<string, string>> labels)
    {
        var bytes = 0L;
        foreach (var (name, value) in labels) bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value);
        if (labels.Length > CountMax || bytes > BytesMax)
            return $"A workflow can have {CountMax} labels of {BytesMax} bytes together: remove or shorten some.";
        foreach (var (name, value) in labels)
        {
            if (!IsLabel(name, value))
                return $"The label '{DocumentPath.Shorten(name)}' needs a name of letters, digits and _-./ and a value in one line.";
        }

        return null;
    }

    /// <summary>
    /// Returns the definition with these labels instead of its own. If there are no labels, the definition is returned unchanged.
    /// </summary>
    public static WorkflowDefinition Put(WorkflowDefinition definition, IReadOnlyDictionary<string, string> labels) => labels.Count == 0
        ? definition
        : definition with
        {
            Labels = [.. labels.Select(static one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal)],
            Level = Math.Max(definition.Level, TaskFlow.Level),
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
            var sign = label.IndexOf('=', StringComparison.Ordinal);
            map.TryAdd(sign < 0 ? label : label[..sign], label[(sign + 1)..]);
        }
    }

    internal static JsonObject? ToJson(IReadOnlyList<string> labels) =>
        labels.Count == 0 ? null : new(ToMap(labels).Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));

    /// <summary>Returns true if the string is a valid label name.</summary>
    public static bool IsName(string name) => IsLabel(name, "");

    internal static bool IsLabel(ReadOnlySpan<char> name, ReadOnlySpan<char> value)
    {
        foreach (var unit in name)
        {
            if (!char.IsLetterOrDigit(unit) && unit is not ('_' or '-' or '.' or '/')) return false;
        }

        return !name.IsEmpty && !ControlCharacters.AreIn(value);
    }
}
