using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts a task's <see cref="Scheduling"/> settings to the JSON values that <c>CanonicalWorkflow</c> stores. Each method returns null
/// for a default setting, so that the field is omitted and equivalent documents get equal bytes.
/// </summary>
internal static class CanonicalScheduling
{
    public static JsonNode? Of(Priority priority) => Word(priority, Priority.Normal);

    public static JsonNode? Of(Fairness fairness) =>
        fairness == Fairness.Default ? null : Fields(("key", fairness.Key), ("weight", fairness.Weight == 1 ? null : fairness.Weight));

    public static JsonNode? Of(PlacementRule rule) => rule == PlacementRule.Default ? null : Fields(
        ("affinity", rule.Affinity.Length == 0 ? null : rule.Affinity),
        ("locality", Word(rule.Locality, Locality.Any)),
        ("strategy", Word(rule.Strategy, Strategy.Ring)),
        ("prefer", List(rule.Prefer.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static word => (JsonNode)word))),
        ("fallback", Word(rule.Fallback, Fallback.Queue)),
        ("wait_ms", rule.Wait == PlacementRule.Default.Wait ? null : (long)rule.Wait.TotalMilliseconds));

    public static JsonNode? Of(IReadOnlyList<Limit> limits, bool rates) =>
        limits.Count == 0 ? null : List(limits.Where(limit => limit.IsRate == rates).Select(Of));

    public static JsonNode? Of(BreakerRule? rule) => rule is null ? null : Fields(
        ("category", rule.Category.Length == 0 ? null : rule.Category),
        ("failures", rule.Failures),
        ("successes", rule.Successes),
        ("reset", CanonicalFlow.Of(rule.Reset)));

    private static JsonNode Of(Limit limit) => Fields(
        ("key", limit.Key),
        ("max", limit.IsRate ? limit.Rate : limit.Max),
        ("on_limit", Word(limit.OnLimit, OnLimit.Queue)),
        ("adaptive", limit.IsAdaptive ? true : null));

    /// <summary>Returns the lowercase name of an enum value, or null if it is the default.</summary>
    public static string? Word<T>(T value, T usual)
        where T : struct, Enum => value.Equals(usual) ? null : EnumName.Lower(value);

    private static JsonArray? List(IEnumerable<JsonNode> items) => new JsonArray([.. items]) is { Count: > 0 } list ? list : null;

    private static JsonObject Fields(params (string Name, JsonNode? Value)[] fields) =>
        new(fields.Where(static field => field.Value is not null).Select(static field => KeyValuePair.Create(field.Name, field.Value)));
}
