using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts control flow settings to the JSON values that <c>CanonicalWorkflow</c> stores. Each method returns null for a default setting,
/// so that the field is omitted.
/// </summary>
internal static class CanonicalFlow
{
    public static JsonNode? RuleOf(TaskFlow flow) => flow.AtLeast > 1
        ? new JsonObject { ["at_least"] = flow.AtLeast }
        : CanonicalScheduling.NameUnlessDefault(flow.Rule, StartRule.AllSucceeded);

    public static JsonNode? Of(Completion completion) => completion.Rule switch
    {
        CompletionRule.All => null,
        CompletionRule.AtLeast => new JsonObject { ["at_least"] = (int)completion.Number },
        CompletionRule.Tolerate => new JsonObject { ["tolerate"] = (int)completion.Number },
        CompletionRule.ToleratePercent =>
            new JsonObject { ["tolerate"] = string.Create(CultureInfo.InvariantCulture, $"{completion.Number:0.#####}%") },
        var rule => EnumName.Lower(rule),
    };

    public static JsonNode? Of(TimeSpan? time) =>
        time is { } length ? string.Create(CultureInfo.InvariantCulture, $"{(long)length.TotalMilliseconds}ms") : null;
}
