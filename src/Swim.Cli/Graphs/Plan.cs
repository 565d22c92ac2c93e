using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Cli.Graphs;

/// <summary>
/// Converts a workflow definition to the JSON that <c>swim plan</c> prints and <c>swim graph</c> draws. The JSON is derived from the
/// canonical form that nodes store, so it includes every field that affects a run. If <paramref name="executors"/> is null, it doesn't say
/// which nodes could run each task.
/// </summary>
internal sealed class Plan(Executors? executors)
{
    /// <summary>The names of a workflow's task lists, in the order in which they start.</summary>
    public static readonly string[] Sections = ["tasks", "on_failure", "finally"];

    private const int DepthMax = 128;
    private static readonly JsonSerializerOptions Format =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    private readonly Dictionary<TaskNeed, JsonObject> _executors = [];

    public static string TextOf(JsonNode? value) => value?.ToJsonString(Format) ?? "null";

    public static IEnumerable<JsonObject> TasksOf(JsonObject body, string section) => body[section]?.AsArray().OfType<JsonObject>() ?? [];

    public static List<string> Texts(JsonNode? list) => [.. list?.AsArray().GetValues<string>() ?? []];

    public JsonObject Of(WorkflowDefinition definition)
    {
        var stored = JsonNode.Parse(CanonicalWorkflow.Write(definition), null, new JsonDocumentOptions { MaxDepth = DepthMax })!;
        return OfBody(new JsonObject { ["name"] = definition.Name }, definition, stored.AsObject());
    }

    private JsonObject OfBody(JsonObject plan, WorkflowDefinition body, JsonObject stored)
    {
        if (body.Timeout is { } timeout) plan["timeout"] = TextOf(timeout);
        foreach (var section in Sections.Where(stored.ContainsKey))
            plan[section] = new JsonArray([.. TasksOf(stored, section).Select(task => OfTask(body, task))]);
        return Complete(plan, stored);
    }

    private JsonObject OfTask(WorkflowDefinition body, JsonObject stored)
    {
        var task = body.Find((string)stored["id"]!)!;
        var plan = new JsonObject { ["id"] = task.Id, ["tool"] = task.Tool };
        plan["depends_on"] = Ids(body, task.DependsOn.Except(task.Flow.Watched));
        if (task.Flow.Watched.Count > 0) plan["after_end_of"] = Ids(body, task.Flow.Watched);
        plan["run_if"] = stored["run_if"]?.DeepClone() ?? EnumName.Lower(task.Flow.Rule);
        AddConditions(plan, task.Flow);
        if (task.Compensation is { } undo) plan["compensate"] = OfUndo(undo, stored["compensate"]!.AsObject());
        Complete(plan, stored);
        if (!task.IsControl) AddSlot(plan, task);
        if (task.Flow.Body is { } child)
            plan["child"] = OfBody(new JsonObject { ["kind"] = EnumName.Lower(child.Group!.Kind) }, child, stored["$body"]!.AsObject());
        return plan;
    }

    private JsonObject OfUndo(WorkflowDefinition undo, JsonObject stored)
    {
        var plan = OfTask(undo, TasksOf(stored, "tasks").Single());
        plan["if_unknown"] = EnumName.Lower(undo.Group!.IfUnknown);
        return plan;
    }

    private static void AddConditions(JsonObject plan, TaskFlow flow)
    {
        if (flow.When is not null) plan["when"] = flow.When;
        if (flow.Until is not null) (plan["until"], plan["every"], plan["max_rounds"]) = (flow.Until, TextOf(flow.Every), flow.MaxRounds);
    }

    private void AddSlot(JsonObject plan, TaskDefinition task)
    {
        if (task.Timeout > TimeSpan.Zero) plan["timeout_ms"] = (long)task.Timeout.TotalMilliseconds;
        if (executors is not { Fault: null }) return;
        if (!_executors.TryGetValue(task.Need, out var found)) _executors[task.Need] = found = executors.Of(task.Need);
        plan["runs_on"] = found.DeepClone();
    }

    /// <summary>Copies the fields that the plan doesn't have yet. Fields that start with <c>$</c> are internal and are skipped.</summary>
    private static JsonObject Complete(JsonObject plan, JsonObject stored)
    {
        foreach (var (name, value) in stored.Where(field => field.Key[0] != '$' && !plan.ContainsKey(field.Key)))
            plan[name] = Shown(value);
        return plan;
    }

    private static JsonNode? Shown(JsonNode? value) => value switch
    {
        JsonObject members => new JsonObject(members.Select(static member => KeyValuePair.Create(member.Key, Shown(member.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Shown)]),
        JsonValue one when one.TryGetValue(out string? text) => JsonValue.Create(ValueTemplate.ToShown(text)),
        _ => value?.DeepClone(),
    };

    private static JsonArray Ids(WorkflowDefinition body, IEnumerable<int> tasks) => [.. tasks.Select(at => (JsonNode)body.Tasks[at].Id)];

    private static string TextOf(TimeSpan time) => time.Milliseconds == 0 ? DurationText.Of(time) : $"{(long)time.TotalMilliseconds}ms";
}
