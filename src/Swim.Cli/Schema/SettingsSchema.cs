using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using static Swim.Cli.Schema.SchemaBuilder;

namespace Swim.Cli.Schema;

/// <summary>
/// The part of the workflow JSON Schema that describes how a task's attempts run: retries, timeouts, limits, priority and placement. Each
/// field is a tuple of its name, schema and description.
/// </summary>
internal static class SettingsSchema
{
    private const int KeyLengthMax = 256, LimitsMax = 8, CapabilitiesMax = 32;

    /// <summary>The settings that a workflow can specify for all its tasks.</summary>
    public static (string, JsonObject, string)[] WorkflowWideSettings =>
    [
        ("priority", Keywords<Priority>(), "Who gets a slot first. Default: normal."),
        ("preemptible", Bool, "An attempt may be stopped for a more urgent task. It then runs again."),
        ("fairness", Ref("fairness"), "A key, such as $INPUT.tenant. Different keys take turns at the slots."),
        ("placement", Ref("placement"), "Where a task runs."),
    ];

    public static (string Name, JsonObject, string)[] TaskSettings =>
    [
        ("retry", Ref("retry"), "What happens after an attempt fails or times out."),
        ("timeout_ms", Milliseconds(1, WorkflowLimits.TimeoutMax), "How long one attempt may run. Default: the handler's, or 30s."),
        ("at_most_once", Bool, "An attempt that is lost with its node fails the task instead of running again."),
        ("strict_fencing", Bool, "Rejects the success of an attempt that a newer one has replaced."),
        ("capabilities", Capabilities, "What the worker or node must have, such as [gpu]."),
        ("concurrency", OneOrMore("concurrency"), "Limits how many tasks with a key run at once, over all workflows."),
        ("rate", OneOrMore("rate"), "Limits how often tasks with a key start, such as 100/min."),
        ("circuit_breaker", Ref("circuit_breaker"), "After repeated failures, tasks of a category wait instead of using attempts."),
        ("use_handler_settings", Bool, "Gives the task the defaults of a job: 15 attempts of 30 minutes."),
        .. WorkflowWideSettings,
    ];

    public static (string, JsonObject)[] Definitions =>
    [
        ("retry", Fields(
            ("max_attempts", Integer(1, WorkflowLimits.AttemptsMax), "Attempts with the first one. Default: the handler's, or 1."),
            Backoff,
            ("max_backoff_ms", Milliseconds(0, WorkflowLimits.BackoffMax), "The longest wait. Default: 30s."),
            ("policy", Keywords<BackoffGrowth>(), "How the wait grows. Default: exponential."),
            ("jitter", JitterFraction, "The part of each wait that may be left out, such as 20%; true is 50%."),
            ("non_retryable", List(OfType("string")).Or(OfType("string")), "Error codes that end the task at once."))),
        ("circuit_breaker", Bool.Or(Fields(
            ("category", Key, "Tasks of one category share the breaker. Default: the pool, or the host of an HTTP task."),
            ("failures", Integer(1, BreakerRule.CountMax), "So many retryable failures in a row open it. Default: 5."),
            ("successes", Integer(1, BreakerRule.CountMax), "So many good probes close it. Default: 2."),
            ("reset", WorkflowSchema.Duration, "How long it stays open at first. Default: 30s.")))),
        ("fairness", Key.Or(Fields(
            ("key", Key, "Tasks with the same key share their turns."),
            ("weight", Integer(1, Fairness.WeightMax), "Its share, relative to other keys. Default: 1.")).Rules(Has("key")))),
        ("concurrency", Text("[^0-9]").Length(KeyLengthMax).Or(Fields(
            LimitKey,
            ("max", Integer(1, Limit.CountMax), "How many may run at once. Default: 1."),
            ("adaptive", Bool, "The limit is learned, up to max: it falls with retryable failures."),
            ("on_limit", Keywords<OnLimit>(), "What happens at the limit. Default: queue.")))),
        ("rate", Rate.Or(Fields(
            LimitKey,
            ("max", Rate, "Starts in a time, such as 100/min or 5/10s."),
            ("on_limit", Keywords("queue", "cancel_new"), "What happens at the limit. Default: queue.")).Rules(Has("max")))),
        ("placement", Fields(
            ("affinity", Key, "Tasks with the same key have the same home node."),
            ("locality", Keywords<Locality>(), "How far from home a task may run. Default: any."),
            ("strategy", Keywords<Strategy>(), "Which of equally good slots it gets. Default: ring."),
            ("prefer", Capabilities, "A free slot with more of these capabilities goes first."),
            ("fallback", Keywords<Fallback>(), "What happens without a slot after wait_ms. Default: queue."),
            ("wait_ms", Milliseconds(1, WorkflowLimits.TimeoutMax), "When the fallback applies. Default: 1s."))),
    ];

    public static JsonObject ErrorHandling => Fields(
        ("max_retries", Integer(0, WorkflowLimits.AttemptsMax - 1), "Attempts after the first one. Default: 0."),
        Backoff,
        ("circuit_breaker", Ref("circuit_breaker"), "The breaker of tasks without their own."));

    private static (string, JsonObject, string) Backoff =>
        ("backoff_ms", Milliseconds(0, WorkflowLimits.BackoffMax), "The wait before the first retry. Default: 200.");

    private static (string, JsonObject, string) LimitKey => ("key", Key, "Tasks with the same key share the limit. Default: the tool.");

    private static JsonObject JitterFraction => Bool.Or(OfType("number")).With("minimum", 0).With("maximum", 1)
        .Or(Text(@"^ *((100([.,]0*)?|[0-9]{1,2}([.,][0-9]*)?) *%|1([.,]0*)?|0|0?[.,][0-9]+) *$"));

    private static JsonObject Key => OfType("string", "number").Length(KeyLengthMax);

    private static JsonObject Rate => Text(@"^\s*[0-9]+\s*(/| per )\s*\S");

    private static JsonObject Capability => Text($"^{ToolSchema.NamePattern}$");

    private static JsonObject Capabilities => List(Capability).With("maxItems", CapabilitiesMax).Or(Capability);

    private static JsonObject Milliseconds(long min, TimeSpan max) => Integer(min, (long)max.TotalMilliseconds).Or(WorkflowSchema.Duration);

    private static JsonObject OneOrMore(string name) =>
        AnyOf(Ref(name), List(Ref(name).With("not", OfType("null"))).With("maxItems", LimitsMax));
}
