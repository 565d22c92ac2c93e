using System.Globalization;
using System.Text.Json.Nodes;

namespace Swim.Simulation.Flows;

/// <summary>Writes a generated workflow as people do.</summary>
internal static class FlowDocument
{
    public static JsonObject Of(FlowBody body) => Formula.Fields(FieldsOf(body));

    private static IEnumerable<(string, JsonNode?)> FieldsOf(FlowBody body) =>
    [
        .. body.IsShort ? FieldsOf(body.Tasks[0]).Skip(1) : body.Tasks.GroupBy(SectionOf, ListOf),
        ("max_concurrency", body.MaxConcurrency), ("timeout", Duration(body.TimeoutMs ?? 0)), ("complete", RuleOf(body.Complete)),
        ("output", body.Output?.Written), ("aggregate", body.Aggregate?.Written), ("fallback", body.Fallback?.Written),
        ("parallelism", body.IsSequential ? "sequential" : body is { Kind: "stage", MaxConcurrency: > 0 } ? "limited" : null),
        ("on_partial_failure", body.OnPartialFailure),
    ];

    private static string SectionOf(FlowTask task) => task.Body?.Kind == "stage" ? "stages" : FlowTask.Sections[task.Section];

    private static (string, JsonNode?) ListOf(string name, IEnumerable<FlowTask> tasks) =>
        (name, Formula.ListOf(tasks.Select(static task => Formula.Fields(FieldsOf(task)))));

    private static IEnumerable<(string, JsonNode?)> FieldsOf(FlowTask task) =>
    [
        ("id", task.Id), ("run_if", RuleOf(task.RunIf)), ("when", task.When?.Written),
        ("depends_on", task.DependsOn.Count == 0 ? null : Formula.ListOf(task.DependsOn.Select(static id => (JsonNode)id))),
        ("at_most_once", task.AtMostOnce ? true : null), ("timeout_ms", task.TimeoutMs), ("priority", task.Priority),
        ("retry", task.MaxAttempts is null ? null : Formula.Fields(("max_attempts", task.MaxAttempts))),
        .. task.Until is null ? [] : RoundsOf(task.Until),
        .. ActionOf(task, task.Value?.Written),
    ];

    private static (string, JsonNode?)[] RoundsOf(Formula until) =>
        [("until", until.Written), ("every", "400ms"), ("max_rounds", FlowTask.RoundsMax)];

    private static (string, JsonNode?)[] ActionOf(FlowTask task, JsonNode? value) => (task.Action, task.Body?.Kind) switch
    {
        (FlowAction.Probe, _) => [("tool", "builtin:delay"), ("arguments", Formula.Fields(("ms", task.Ms), ("value", ProbeOf(task))))],
        (FlowAction.Return, _) => [("tool", ReturningTool.Name), ("arguments", ReturningTool.ArgumentsOf(task))],
        (FlowAction.Fail, _) => [("tool", "flow:fail"), ("arguments", Formula.Fields(("message", "As written."), ("code", "WRITTEN")))],
        (FlowAction.Delay, _) => [("wait_for", Formula.Fields(("delay", Duration(task.Ms))))],
        (FlowAction.Time, _) => [("wait_for", Formula.Fields(("time", Moment(task.Ms))))],
        (FlowAction.Event, _) => [("wait_for", Formula.Fields(("event", value), ("timeout", Duration(task.Ms))))],
        (_, "run") => [("run", Of(task.Body!)), ("input", value)],
        (_, "foreach") => [("foreach", value), .. FieldsOf(task.Body!)],
        (_, "matrix") => [("matrix", MatrixOf(value)), .. FieldsOf(task.Body!)],
        (_, "replicas") => [("replicas", FlowBody.Replicas), .. FieldsOf(task.Body!)],
        _ => [.. FieldsOf(task.Body!)],
    };

    private static JsonObject ProbeOf(FlowTask task) =>
        Formula.Fields(("mood", task.Mood), ("given", task.Value!.Written), ("secret", task.HasSecret ? "$SECRET[key]" : null));

    private static JsonObject MatrixOf(JsonNode? list) =>
        Formula.Fields(("x", list), ("y", new JsonArray(1, 2)), ("exclude", new JsonArray(Formula.Fields(("x", "a"), ("y", 2)))));

    private static JsonNode? RuleOf(string? rule) => rule switch
    {
        "at_least" => Formula.Fields((rule, 2)),
        "tolerate" => Formula.Fields((rule, 1)),
        "percent" => Formula.Fields(("tolerate", "50%")),
        _ => (JsonNode?)rule,
    };

    private static string? Duration(long ms) => ms == 0 ? null : $"{ms}ms";

    private static string Moment(long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("O", CultureInfo.InvariantCulture);
}
