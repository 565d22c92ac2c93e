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
    private const int BytesMax = 2_048;

    /// <summary>What is wrong with a set of labels; null for nothing.</summary>
    public static string? FaultOf(IReadOnlyDictionary<string, string> labels)
    {
        if (labels.Count > CountMax || labels.Sum(static one => System.Text.Encoding.UTF8.GetByteCount(one.Key + one.Value)) > BytesMax)
            return $"A workflow can have {CountMax} labels of {BytesMax} bytes together: remove or shorten some.";
        return labels.Where(static one => !IsName(one.Key) || one.Value.Any(char.IsControl)).Select(static one =>
            $"The label '{DocumentPath.Shorten(one.Key)}' needs a name of letters, digits and _-./ and a value in one line.")
                .FirstOrDefault();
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
    public static Dictionary<string, string> ToMap(IEnumerable<string> labels) =>
        labels.Select(static label => label.Split('=', 2)).DistinctBy(static pair => pair[0])
            .ToDictionary(pair => pair[0], pair => pair[^1]);

    internal static JsonObject? ToJson(IReadOnlyList<string> labels) =>
        labels.Count == 0 ? null : new(ToMap(labels).Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));

    /// <summary>True where a label can have that name.</summary>
    public static bool IsName(string name) =>
        name.Length > 0 && name.All(static unit => char.IsLetterOrDigit(unit) || "_-./".Contains(unit));
}
