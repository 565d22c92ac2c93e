using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts a task's <see cref="SchedulingSettings"/> settings to the JSON values that <c>CanonicalWorkflow</c> stores. Each method returns null
/// for a default setting, so that the field is omitted and equivalent documents get equal bytes.
/// </summary>
internal static class CanonicalScheduling
{
    public static JsonNode? Of(Priority priority) => NameUnlessDefault(priority, Priority.Normal);

    public static JsonNode? Of(Fairness fairness) =>
        fairness == Fairness.Default
            ? null
            : ObjectWithoutNulls(("key", fairness.Key), ("weight", fairness.Weight == 1 ? null : fairness.Weight));

    public static JsonNode? Of(PlacementRule rule) => rule == PlacementRule.Default ? null : ObjectWithoutNulls(
        ("affinity", rule.Affinity.Length == 0 ? null : rule.Affinity),
        ("locality", NameUnlessDefault(rule.Locality, Locality.Any)),
        ("strategy", NameUnlessDefault(rule.Strategy, Strategy.Ring)),
        ("prefer", ArrayOrNull(rule.Prefer.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static word => (JsonNode)word))),
        ("fallback", NameUnlessDefault(rule.Fallback, Fallback.Queue)),
        ("wait_ms", rule.Wait == PlacementRule.Default.Wait ? null : (long)rule.Wait.TotalMilliseconds));

    public static JsonNode? Of(IReadOnlyList<Limit> limits, bool rates) =>
        limits.Count == 0 ? null : ArrayOrNull(limits.Where(limit => limit.IsRate == rates).Select(Of));

    public static JsonNode? Of(BreakerRule? rule) => rule is null ? null : ObjectWithoutNulls(
        ("category", rule.Category.Length == 0 ? null : rule.Category),
        ("failures", rule.Failures),
        ("successes", rule.Successes),
        ("reset", CanonicalFlow.Of(rule.Reset)));

    private static JsonNode Of(Limit limit) => ObjectWithoutNulls(
        ("key", limit.Key),
        ("max", limit.IsRate ? limit.Rate : limit.Max),
        ("on_limit", NameUnlessDefault(limit.OnLimit, OnLimit.Queue)),
        ("adaptive", limit.IsAdaptive ? true : null));

    /// <summary>Returns the lowercase name of an enum value, or null if it is the default.</summary>
    public static string? NameUnlessDefault<T>(T value, T defaultValue)
        where T : struct, Enum => value.Equals(defaultValue) ? null : EnumName.Lower(value);

    private static JsonArray? ArrayOrNull(IEnumerable<JsonNode> items) => new JsonArray([.. items]) is { Count: > 0 } list ? list : null;

    private static JsonObject ObjectWithoutNulls(params (string Name, JsonNode? Value)[] fields) =>
        new(fields.Where(static field => field.Value is not null).Select(static field => KeyValuePair.Create(field.Name, field.Value)));
}
