using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using static Swim.Cli.Schema.SchemaBuilder;

namespace Swim.Cli.Schema;

/// <summary>The part of the workflow JSON Schema that describes a task: its fields, and which combinations of them are valid.</summary>
internal static class TaskSchema
{
    private static readonly string[] Actions = ["tool", "tasks", "run", "wait_for"];
    private static readonly string[] Loops = ["foreach", "matrix", "replicas"];

    /// <summary>The fields that tasks and stages share, which determine when they start.</summary>
    public static (string, JsonObject, string)[] StartFields =>
    [
        ("id", Id, "Its unique name: letters, digits, '_', '-' and '.'."),
        ("depends_on", List(Id), "IDs that it waits for, beside those in $OUTPUT[...]."),
        ("run_if", Ref("run_if"), "How its dependencies must have ended. Default: all_succeeded."),
        ("when", OfType("string", "boolean"), "An expression, such as $INPUT.count > 0. If it is false, this is skipped."),
    ];

    public static (string, JsonObject)[] Definitions =>
    [
        ("run_if", Keywords<StartRule>().Or(Fields(AtLeast).Rules(Has("at_least")))),
        ("complete", Keywords("all", "first", "majority").Or(CompletionThreshold)),
        ("wait_for", Wait),
        ("compensate", Compensation),
    ];

    public static JsonObject Task => Fields(
    [
        .. StartFields,
        ("tool", ToolSchema.Name, "What runs: a built-in tool, pool:task of a worker, or mcp/server:tool."),
        ("arguments", OfType("object"), "For the tool. Strings may have $OUTPUT[task], $INPUT, $SECRET[name] and ${{ expression }}."),
        ("tasks", WorkflowSchema.Tasks, "A group of tasks, or the tasks for each element of a loop."),
        ("run", AnyOf(OfType("string", "null"), Ref("workflow")), "Another workflow: its path from this file, or the document itself."),
        ("input", [], "The $INPUT of the document in run."),
        ("wait_for", Ref("wait_for"), "Waits for an event, a delay or a time, without a slot."),
        ("foreach", OfType("array").Or(Reference), "Runs once for each element of this list, with $ITEM and $INDEX."),
        ("matrix", Matrix, "Runs once for each combination of these named lists, with $ITEM.name."),
        ("replicas", Integer(1, WorkflowLimits.ReplicasMax), "Runs so many copies."),
        ("output", [], "The result of a group, or of one element of a loop. With shell:exec, json reads stdout as JSON."),
        ("max_concurrency", WorkflowSchema.Count, "How many elements of a loop or group are under way at once."),
        ("timeout", WorkflowSchema.Duration, "How long a whole loop, group or run may take, such as 10m. For one attempt, see timeout_ms."),
        ("complete", Ref("complete"), "When a loop or group succeeds. Default: all."),
        ("aggregate", [], "The output of a loop or group that succeeds. It can read $RESULTS and $GROUP."),
        ("fallback", [], "A loop or group succeeds with this instead of failing. It can read $RESULTS and $GROUP."),
        ("until", OfType("string", "boolean"), "An expression. The task runs again after each success until it is true."),
        ("every", WorkflowSchema.Duration, "The pause between rounds of until. Default: 1s."),
        ("max_rounds", Integer(1, WorkflowLimits.RoundsMax), "Rounds of until after which the task fails. Default: 10000."),
        ("compensate", Ref("compensate"), "Undoes the task's effect if the workflow fails or is cancelled."),
        ("rollback", Keywords("each", "together"), "Of a loop that contains compensate: whether each element rolls back by itself."),
        .. SettingsSchema.TaskSettings,
        ("replay", Bool, "The tool is a workflow method, which decides its steps as it runs."),
    ]).Rules([.. Combinations, .. ToolSchema.Arguments]);

    private static JsonObject Compensation => Fields(
    [
        ("tool", ToolSchema.Name, "What undoes the effect."),
        ("arguments", OfType("object"), "For the tool. They can read the task's own $OUTPUT, and $UNDO.key."),
        ("if_unknown", Keywords<IfUnknown>(), "Whether it also runs for a task that was tried and has no success. Default: skip."),
        ("output", Keywords("json"), "With shell:exec, reads stdout as JSON."),
        .. SettingsSchema.TaskSettings.Where(static setting => setting.Name is not ("circuit_breaker" or "use_handler_settings")),
        ("circuit_breaker", Exactly(), "Not allowed: an undo ignores breakers."),
        ("use_handler_settings", Exactly(), "Not allowed: a compensation has its own defaults."),
    ]).Rules([Has("tool"), .. ToolSchema.Arguments]);

    private static JsonObject[] Combinations =>
    [
        Has("id"), Has(Actions), AtMostOne(Actions), AtMostOne(Loops),
        If(HasNone("tool"), HasNone("arguments", "compensate")),
        If(HasNone(Loops), HasNone("rollback")),
        If(HasNone("rollback"), AnyOf(HasNone(Loops), HasNone("compensate"))),
        If(Member("tool", Exactly(ControlTools.Fail)), HasNone([.. SettingsSchema.TaskSettings.Select(static setting => setting.Name)])),
        If(HasNone("run"), HasNone("input")),
        If(Has("replay", OfType("boolean").With("const", true)), Has("tool").Rules(HasNone(NotWithReplay))),
        If(HasNone("until"), HasNone("every", "max_rounds")),
        If(HasNone("replicas"), Member("complete", Not(Keywords("majority")))),
        If(HasNone(Loops), AtMostOne("output", "aggregate")),
        If(HasNone([.. Loops, "tasks", "run"]), HasNone("timeout")),
        If(HasNone([.. Loops, "tasks"]), HasNone("max_concurrency", "complete", "aggregate", "fallback")),
        If(HasNone([.. Loops, "tasks"]), Member("output", Keywords("json").Or(OfType("null")))),
        If(HasNone("tasks").Rules(Has("output", Keywords("json"))), ToolSchema.HasTool(ToolCatalog.Shell)),
    ];

    private static string[] NotWithReplay =>
    [
        .. Loops, "run_if", "when", "output", "until", "compensate", "retry", "at_most_once", "strict_fencing", "concurrency", "rate",
        "circuit_breaker", "preemptible", "use_handler_settings",
    ];

    private static JsonObject Id => Text("^[A-Za-z0-9_.-]+$").Length(WorkflowLimits.TaskIdLengthMax);

    private static (string, JsonObject, string) AtLeast => ("at_least", WorkflowSchema.Count, "So many must succeed.");

    private static JsonObject CompletionThreshold => Fields(
        AtLeast,
        ("tolerate", Integer(0, WorkflowLimits.TasksMax).Or(Text(@"^\s*[0-9.,]+\s*%$")), "So many may fail: a count, or such as 5%."))
        .Rules(Has("at_least", "tolerate"), AtMostOne("at_least", "tolerate"));

    private static JsonObject Wait => Fields(
        ("event", OfType("string", "number").With("minLength", 1), "The name of an event, as 'swim signal' sends it; or approval."),
        ("delay", Text(WorkflowSchema.DurationPattern + @"|\$"), "How long to wait, such as 30s or 7d."),
        ("time", Text(@"^\s*[0-9]{4}-|\$"), "Until when, with an offset: 2027-01-01T08:00:00+01:00."),
        ("timeout", Text(WorkflowSchema.DurationPattern + @"|\$"), "Without the event in this time, the task fails."),
        ("approval", Bool, "Whether a person is to send the event. Default: true if its name has 'approv' in it."))
        .Rules(
            Has("event", "delay", "time"), AtMostOne("event", "delay", "time"), If(HasNone("event"), HasNone("timeout")),
            If(HasNone("event"), HasNone("approval")));

    private static JsonObject Matrix =>
        OfType("object").With("minProperties", 1).With("additionalProperties", OfType("array").Or(Reference))
        .With("patternProperties", new JsonObject { ["^include$"] = false })
        .Rules(Member("exclude", List(OfType("object").With("minProperties", 1)).With("description", "Combinations that are left out.")));
}
