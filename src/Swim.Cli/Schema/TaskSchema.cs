using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Tools;
using static Swim.Cli.Schema.Shapes;

namespace Swim.Cli.Schema;

/// <summary>The part of the workflow JSON Schema that describes a task: its fields, and which combinations of them are valid.</summary>
internal static class TaskSchema
{
    private static readonly string[] Actions = ["tool", "tasks", "run", "wait_for"];
    private static readonly string[] Loops = ["foreach", "matrix", "replicas"];

    /// <summary>The fields that tasks and stages share, which determine when they start.</summary>
    public static (string, JsonObject, string)[] Start =>
    [
        ("id", Id, "Its unique name: letters, digits, '_', '-' and '.'."),
        ("depends_on", List(Id), "IDs that it waits for, beside those in $OUTPUT[...]."),
        ("run_if", Ref("run_if"), "How its dependencies must have ended. Default: all_succeeded."),
        ("when", Of("string", "boolean"), "An expression, such as $INPUT.count > 0. If it is false, this is skipped."),
    ];

    public static (string, JsonObject)[] Definitions =>
    [
        ("run_if", Words<StartRule>().Or(Fields(AtLeast).Rules(Has("at_least")))),
        ("complete", Words("all", "first", "majority").Or(Counted)),
        ("wait_for", Wait),
        ("compensate", Compensation),
    ];

    public static JsonObject Task => Fields(
    [
        .. Start,
        ("tool", ToolSchema.Name, "What runs: a built-in tool, pool:task of a worker, or mcp/server:tool."),
        ("arguments", Of("object"), "For the tool. Strings may have $OUTPUT[task], $INPUT, $SECRET[name] and ${{ expression }}."),
        ("tasks", WorkflowSchema.Tasks, "A group of tasks, or the tasks for each element of a loop."),
        ("run", AnyOf(Of("string", "null"), Ref("workflow")), "Another workflow: its path from this file, or the document itself."),
        ("input", [], "The $INPUT of the document in run."),
        ("wait_for", Ref("wait_for"), "Waits for an event, a delay or a time, without a slot."),
        ("foreach", Of("array").Or(Reference), "Runs once for each element of this list, with $ITEM and $INDEX."),
        ("matrix", Matrix, "Runs once for each combination of these named lists, with $ITEM.name."),
        ("replicas", Whole(1, WorkflowLimits.ReplicasMax), "Runs so many copies."),
        ("output", [], "The result of a group, or of one element of a loop. With shell:exec, json reads stdout as JSON."),
        ("max_concurrency", WorkflowSchema.Count, "How many elements of a loop or group are under way at once."),
        ("timeout", WorkflowSchema.Time, "How long a whole loop, group or run may take, such as 10m. For one attempt, see timeout_ms."),
        ("complete", Ref("complete"), "When a loop or group succeeds. Default: all."),
        ("aggregate", [], "The output of a loop or group that succeeds. It can read $RESULTS and $GROUP."),
        ("fallback", [], "A loop or group succeeds with this instead of failing. It can read $RESULTS and $GROUP."),
        ("until", Of("string", "boolean"), "An expression. The task runs again after each success until it is true."),
        ("every", WorkflowSchema.Time, "The pause between rounds of until. Default: 1s."),
        ("max_rounds", Whole(1, WorkflowLimits.RoundsMax), "Rounds of until after which the task fails. Default: 10000."),
        ("compensate", Ref("compensate"), "Undoes the task's effect if the workflow fails or is cancelled."),
        ("rollback", Words("each", "together"), "Of a loop that contains compensate: whether each element rolls back by itself."),
        .. SettingsSchema.OfTask,
        ("replay", Truth, "The tool is a workflow method, which decides its steps as it runs."),
    ]).Rules([.. Combinations, .. ToolSchema.Arguments]);

    private static JsonObject Compensation => Fields(
    [
        ("tool", ToolSchema.Name, "What undoes the effect."),
        ("arguments", Of("object"), "For the tool. They can read the task's own $OUTPUT, and $UNDO.key."),
        ("if_unknown", Words<IfUnknown>(), "Whether it also runs for a task that was tried and has no success. Default: skip."),
        ("output", Words("json"), "With shell:exec, reads stdout as JSON."),
        .. SettingsSchema.OfTask.Where(static setting => setting.Name != "circuit_breaker"),
        ("circuit_breaker", Exactly(), "Not allowed: an undo ignores breakers."),
    ]).Rules([Has("tool"), .. ToolSchema.Arguments]);

    private static JsonObject[] Combinations =>
    [
        Has("id"), Has(Actions), AtMostOne(Actions), AtMostOne(Loops),
        If(Lacks("tool"), Lacks("arguments", "compensate")),
        If(Lacks(Loops), Lacks("rollback")),
        If(Lacks("rollback"), AnyOf(Lacks(Loops), Lacks("compensate"))),
        If(Member("tool", Exactly(ControlTools.Fail)), Lacks([.. SettingsSchema.OfTask.Select(static setting => setting.Name)])),
        If(Lacks("run"), Lacks("input")),
        If(Has("replay", Of("boolean").With("const", true)), Has("tool").Rules(Lacks(NotWithReplay))),
        If(Lacks("until"), Lacks("every", "max_rounds")),
        If(Lacks("replicas"), Member("complete", Not(Words("majority")))),
        If(Lacks(Loops), AtMostOne("output", "aggregate")),
        If(Lacks([.. Loops, "tasks", "run"]), Lacks("timeout")),
        If(Lacks([.. Loops, "tasks"]), Lacks("max_concurrency", "complete", "aggregate", "fallback")),
        If(Lacks([.. Loops, "tasks"]), Member("output", Words("json").Or(Of("null")))),
        If(Lacks("tasks").Rules(Has("output", Words("json"))), ToolSchema.Is(ToolCatalog.Shell)),
    ];

    private static string[] NotWithReplay =>
    [
        .. Loops, "run_if", "when", "output", "until", "compensate", "retry", "at_most_once", "strict_fencing", "concurrency", "rate",
        "circuit_breaker", "preemptible",
    ];

    private static JsonObject Id => Text("^[A-Za-z0-9_.-]+$").Length(WorkflowLimits.TaskIdLengthMax);

    private static (string, JsonObject, string) AtLeast => ("at_least", WorkflowSchema.Count, "So many must succeed.");

    private static JsonObject Counted => Fields(
        AtLeast,
        ("tolerate", Whole(0, WorkflowLimits.TasksMax).Or(Text(@"^\s*[0-9.,]+\s*%$")), "So many may fail: a count, or such as 5%."))
        .Rules(Has("at_least", "tolerate"), AtMostOne("at_least", "tolerate"));

    private static JsonObject Wait => Fields(
        ("event", Of("string", "number").With("minLength", 1), "The name of an event, as 'swim signal' sends it; or approval."),
        ("delay", Text(WorkflowSchema.TimePattern + @"|\$"), "How long to wait, such as 30s or 7d."),
        ("time", Text(@"^\s*[0-9]{4}-|\$"), "Until when, with an offset: 2027-01-01T08:00:00+01:00."),
        ("timeout", Text(WorkflowSchema.TimePattern + @"|\$"), "Without the event in this time, the task fails."),
        ("approval", Truth, "Whether a person is to send the event. Default: true if its name has 'approv' in it."))
        .Rules(
            Has("event", "delay", "time"), AtMostOne("event", "delay", "time"), If(Lacks("event"), Lacks("timeout")),
            If(Lacks("event"), Lacks("approval")));

    private static JsonObject Matrix => Of("object").With("minProperties", 1).With("additionalProperties", Of("array").Or(Reference))
        .With("patternProperties", new JsonObject { ["^include$"] = false })
        .Rules(Member("exclude", List(Of("object").With("minProperties", 1)).With("description", "Combinations that are left out.")));
}
