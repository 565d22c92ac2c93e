using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Core.Workflows;

namespace Swim.Cli.Graphs;

/// <summary>
/// Formats the JSON from <see cref="PlanJson"/> as text: one line for each task and for each of its settings, with child workflows
/// indented.
/// </summary>
internal static class PlanText
{
    private const int LineMax = 160;
    private const int NamedMax = 8;

    public static void Write(TextWriter writer, JsonObject plan)
    {
        writer.WriteLine(Printable.Line($"{plan["name"]}"));
        WriteBody(writer, plan, "");
    }

    /// <summary>
    /// Returns the settings of a task or a workflow body, except those with default values. The arguments of a control task, such as a loop
    /// or a wait, count as settings.
    /// </summary>
    public static IEnumerable<(string Name, string Text)> Settings(JsonObject plan) =>
        from outer in plan
        from field in outer.Key == "arguments" && ControlTools.Has($"{plan["tool"]}") ? outer.Value!.AsObject().ToArray() : [outer]
        where field.Key is not ("id" or "tool" or "child" or "compensate" or "kind" or "name") && !PlanJson.Sections.Contains(field.Key)
        let text = TextOf(field.Key, field.Value)
        where (field.Key, text) is not (("depends_on", "") or ("run_if", "all_succeeded"))
        select (field.Key, $"{field.Key}: {text}");

    private static void WriteBody(TextWriter writer, JsonObject body, string indent)
    {
        WriteSettings(writer, body, indent);
        foreach (var section in PlanJson.Sections.Where(body.ContainsKey))
        {
            writer.WriteLine($"{indent}{section}:");
            foreach (var task in PlanJson.TasksOf(body, section)) WriteTask(writer, task, indent + "  ");
        }
    }

    private static void WriteTask(TextWriter writer, JsonObject task, string indent)
    {
        var child = task["child"] as JsonObject;
        writer.WriteLine(indent + Printable.Line($"{task["id"]}  {task["tool"]}  {child?["name"]}").TrimEnd());
        WriteSettings(writer, task, indent + "  ");
        if (task["compensate"] is JsonObject compensation) WriteTask(writer, compensation, indent + "  ");
        if (child is not null) WriteBody(writer, child, indent + "  ");
    }

    private static void WriteSettings(TextWriter writer, JsonObject plan, string indent)
    {
        foreach (var (_, text) in Settings(plan)) writer.WriteLine(indent + Printable.Line(text, LineMax));
    }

    private static string TextOf(string name, JsonNode? value) => name switch
    {
        "depends_on" or "after_end_of" => DiagramBox.SummarizeNames(PlanJson.ReadStrings(value), NamedMax),
        "runs_on" => DescribeExecutors(value!),
        "matrix" => string.Join(" x ", value!.AsArray().Select(static axis => $"{axis![0]} {PlanJson.TextOf(axis[1])}")),
        _ => value is JsonValue ? value.ToString() : PlanJson.TextOf(value),
    };

    private static string DescribeExecutors(JsonNode runsOn)
    {
        var (count, workers) = ((int)runsOn["node_count"]!, PlanJson.ReadStrings(runsOn["workers"]));
        if (count == 0) return $"no node is available; the task needs {runsOn["missing"]}";
        var nodes = count > NamedMax ? $"{count} nodes" : string.Join(", ", PlanJson.ReadStrings(runsOn["nodes"]));
        return $"{nodes} (slots: {runsOn["slots"]}){(workers.Count == 0 ? "" : "; workers ")}{string.Join(", ", workers)}";
    }
}
