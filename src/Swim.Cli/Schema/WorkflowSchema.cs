using System.Text.Json.Nodes;
using Swim.Core.Workflows;
using static Swim.Cli.Schema.SchemaBuilder;

namespace Swim.Cli.Schema;

/// <summary>
/// Builds the JSON Schema of workflow documents. docs/workflow.schema.json is a copy of the result, and tests check both against the
/// workflow reader.
/// </summary>
internal static class WorkflowSchema
{
    /// <summary>The pattern for a duration. Its units and range are validated only by the workflow reader.</summary>
    public const string DurationPattern = @"^\s*([0-9][0-9.]*\s*[A-Za-z:]|[Pp][Tt]?[0-9])";

    public static JsonObject Duration => Text(DurationPattern);

    public static JsonObject Count => Integer(1, WorkflowLimits.TasksMax);

    public static JsonObject Tasks => ListOf("task");

    private static JsonObject Labels => OfType("object").With("maxProperties", LabelRules.CountMax)
        .With("propertyNames", Text(@"^[A-Za-z0-9_./\u00aa-\uffff-]+$"))
        .With("additionalProperties", Text(OneLine).Or(OfType("number", "boolean")));

    private static JsonObject Workflow => Fields(
    [
        ("name", Text(OneLine).Length(WorkflowLimits.NameLengthMax), "Shown to people. Default: workflow."),
        ("labels", Labels, "Names with short texts, such as team: billing, to find the workflow by."),
        ("tasks", Tasks, "The work. A task starts as soon as its dependencies allow."),
        ("stages", ListOf("stage"), "Takes the place of tasks. Stages run side by side unless one depends on another."),
        ("output", [], "The result of the workflow: any value, with references such as $OUTPUT[task]."),
        ("timeout", Duration, "After this time, such as 2h, open tasks are cancelled and the workflow fails."),
        ("on_failure", Tasks.Or(Text("^rollback$")), "Tasks that start when all others have ended, if one failed. They can read $ERROR."),
        ("finally", Tasks, "Tasks that start at the very end, always. They can read $ERROR."),
        ("defaults", Fields(SettingsSchema.TaskSettings), "Settings for each task with a tool that lacks them."),
        ("error_handling", SettingsSchema.ErrorHandling, "Retries of tasks without their own retry."),
        ("max_concurrency", Count, "How many of its tasks may run at once. Default: any number."),
        ("consistency", Exactly("any", "majority"), "In a network partition both sides continue (any, the default), or the larger one."),
        ("on_winner_change", Exactly("accept", "rerun", "fail"), "What happens to a task that used a replaced result. Default: accept."),
        ("retention", Duration, "How long it is kept after its end, such as 30d. Default: --retention of the nodes."),
        .. SettingsSchema.WorkflowWideSettings,
    ]).Rules(Has("tasks", "stages"), AtMostOne("tasks", "stages"));

    private static JsonObject Stage => Fields(
    [
        .. TaskSchema.StartFields,
        ("tasks", Tasks, "Its tasks. Their IDs are unique over all stages."),
        ("parallelism", Keywords("full", "limited", "sequential"), "How its tasks run. Default: full."),
        ("max_concurrency", Count, "How many run at once, with parallelism: limited. Default: 10."),
        ("on_partial_failure", Keywords<PartialFailure>(), "A failure fails it (abort), or gives null (continue) or its error (collect)."),
        ("timeout", Duration, "How long the stage may take, such as 10m."),
    ]).Rules(Has("id"), Has("tasks"), If(Has("parallelism", Keywords("full", "sequential")), HasNone("max_concurrency")));

    public static JsonObject Create() => new JsonObject
    {
        ["$schema"] = "http://json-schema.org/draft-07/schema#",
        ["title"] = "Swim Orchestrator workflow",
        ["description"] = "Printed by 'swim schema'. 'swim validate' also checks references, expressions and what the cluster allows.",
    }.Rules(Ref("workflow")).With("definitions", Definitions());

    private static JsonObject Definitions()
    {
        var definitions = new JsonObject { ["workflow"] = Workflow, ["stage"] = Stage, ["task"] = TaskSchema.Task };
        foreach (var (name, schema) in TaskSchema.Definitions.Concat(SettingsSchema.Definitions))
            definitions[name] = schema.Or(OfType("null"));
        return definitions;
    }

    private static JsonObject ListOf(string name) => List(Ref(name)).With("minItems", 1).With("maxItems", WorkflowLimits.TasksMax);
}
