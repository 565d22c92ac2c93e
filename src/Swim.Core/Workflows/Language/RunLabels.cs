using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>The labels of a workflow, each as <c>name=value</c>, in ordinal order.</summary>
public static class RunLabels
{
    /// <summary>Labels of a workflow.</summary>
    public const int CountMax = 32;

    // A list has 1,000 workflows with their labels in one answer.
    internal const int BytesMax = 2_048;

    /// <summary>What is wrong with a set of labels; null for nothing.</summary>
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

    /// <summary>The definition with these labels in place of its own.</summary>
    public static WorkflowDefinition Put(WorkflowDefinition definition, IReadOnlyDictionary<string, string> labels) => labels.Count == 0
        ? definition
        : definition with
        {
            Labels = [.. labels.Select(static one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal)],
            Level = Math.Max(definition.Level, TaskFlow.Level),
        };

    /// <summary>By name.</summary>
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

    /// <summary>True where a label can have that name.</summary>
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
