using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Cli.Graphs;

/// <summary>
/// Converts a workflow definition to the JSON that <c>swim plan</c> prints and <c>swim graph</c> draws. The JSON is derived from the
/// canonical form that nodes store, so it includes every field that affects a run. If <paramref name="executors"/> is null, it doesn't say
/// which nodes could run each task.
/// </summary>
internal sealed class PlanJson(AvailableExecutors? executors)
{
    /// <summary>The names of a workflow's task lists, in the order in which they start.</summary>
    public static readonly string[] Sections = ["tasks", "on_failure", "finally"];

    private const int DepthMax = 128;
    private static readonly JsonSerializerOptions Format =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    private readonly Dictionary<TaskNeed, JsonObject> _executorsByNeed = [];

    public static string TextOf(JsonNode? value) => value?.ToJsonString(Format) ?? "null";

    public static IEnumerable<JsonObject> TasksOf(JsonObject body, string section) => body[section]?.AsArray().OfType<JsonObject>() ?? [];

    public static List<string> ReadStrings(JsonNode? list) => [.. list?.AsArray().GetValues<string>() ?? []];

    public JsonObject Build(WorkflowDefinition definition)
    {
        var canonical = JsonNode.Parse(CanonicalWorkflow.Write(definition), null, new JsonDocumentOptions { MaxDepth = DepthMax })!;
        return BuildBody(new JsonObject { ["name"] = definition.Name }, definition, canonical.AsObject());
    }

    private JsonObject BuildBody(JsonObject plan, WorkflowDefinition body, JsonObject canonical)
    {
        if (body.Timeout is { } timeout) plan["timeout"] = TextOf(timeout);
        foreach (var section in Sections.Where(canonical.ContainsKey))
            plan[section] = new JsonArray([.. TasksOf(canonical, section).Select(task => BuildTask(body, task))]);
        return CopyRemainingFields(plan, canonical);
    }

    private JsonObject BuildTask(WorkflowDefinition body, JsonObject canonical)
    {
        var task = body.Find((string)canonical["id"]!)!;
        var plan = new JsonObject { ["id"] = task.Id, ["tool"] = task.Tool };
        plan["depends_on"] = Ids(body, task.DependsOn.Except(task.Flow.Watched));
        if (task.Flow.Watched.Count > 0) plan["after_end_of"] = Ids(body, task.Flow.Watched);
        plan["run_if"] = canonical["run_if"]?.DeepClone() ?? EnumName.Lower(task.Flow.Rule);
        AddConditions(plan, task.Flow);
        if (task.Compensation is { } compensation)
            plan["compensate"] = BuildCompensation(compensation, canonical["compensate"]!.AsObject());
        CopyRemainingFields(plan, canonical);
        if (!task.IsControl) AddExecutionInfo(plan, task);
        if (task.Flow.Body is { } child)
            plan["child"] =
                BuildBody(new JsonObject { ["kind"] = EnumName.Lower(child.Group!.Kind) }, child, canonical["$body"]!.AsObject());
        return plan;
    }

    private JsonObject BuildCompensation(WorkflowDefinition compensation, JsonObject canonical)
    {
        var plan = BuildTask(compensation, TasksOf(canonical, "tasks").Single());
        plan["if_unknown"] = EnumName.Lower(compensation.Group!.IfUnknown);
        return plan;
    }

    private static void AddConditions(JsonObject plan, TaskFlow flow)
    {
        if (flow.When is not null) plan["when"] = flow.When;
        if (flow.Until is not null) (plan["until"], plan["every"], plan["max_rounds"]) = (flow.Until, TextOf(flow.Every), flow.MaxRounds);
    }

    private void AddExecutionInfo(JsonObject plan, TaskDefinition task)
    {
        if (task.Timeout > TimeSpan.Zero) plan["timeout_ms"] = (long)task.Timeout.TotalMilliseconds;
        if (executors is not { Error: null }) return;
        if (!_executorsByNeed.TryGetValue(task.Need, out var description))
            _executorsByNeed[task.Need] = description = executors.Describe(task.Need);
        plan["runs_on"] = description.DeepClone();
    }

    /// <summary>Copies the fields that the plan doesn't have yet. Fields that start with <c>$</c> are internal and are skipped.</summary>
    private static JsonObject CopyRemainingFields(JsonObject plan, JsonObject canonical)
    {
        foreach (var (name, value) in canonical.Where(field => field.Key[0] != '$' && !plan.ContainsKey(field.Key)))
            plan[name] = ToDisplayValue(value);
        return plan;
    }

    private static JsonNode? ToDisplayValue(JsonNode? value) => value switch
    {
        JsonObject members =>
            new JsonObject(members.Select(static member => KeyValuePair.Create(member.Key, ToDisplayValue(member.Value)))),
        JsonArray items => new JsonArray([.. items.Select(ToDisplayValue)]),
        JsonValue scalar when scalar.TryGetValue(out string? text) => JsonValue.Create(ValueTemplate.ToShown(text)),
        _ => value?.DeepClone(),
    };

    private static JsonArray Ids(WorkflowDefinition body, IEnumerable<int> tasks) =>
        [.. tasks.Select(index => (JsonNode)body.Tasks[index].Id)];

    private static string TextOf(TimeSpan time) => time.Milliseconds == 0 ? DurationText.Of(time) : $"{(long)time.TotalMilliseconds}ms";
}
