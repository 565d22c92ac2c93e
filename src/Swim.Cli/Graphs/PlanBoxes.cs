using System.Text.Json.Nodes;

namespace Swim.Cli.Graphs;

/// <summary>
/// Converts the JSON from <see cref="PlanJson"/> to the boxes that <c>swim graph</c> draws. A box shows only the settings that determine
/// whether and how often its task runs.
/// </summary>
internal static class PlanBoxes
{
    private static readonly string[] ShownSettings =
    [
        "run_if", "when", "until", "foreach", "matrix", "exclude", "replicas", "event", "delay", "time", "timeout", "complete",
        "max_concurrency", "parallelism",
    ];

    public static DiagramBox Build(JsonObject plan) => new($"{plan["name"]}", [.. FactsOf(plan)]) { Inner = BuildChildren(plan) };

    // The on_failure and finally lists each start after everything before them, so each list is drawn as one box.
    private static List<DiagramBox> BuildChildren(JsonObject body)
    {
        var boxes = PlanJson.TasksOf(body, "tasks").Select(BuildTask).ToList();
        if ((string?)body["parallelism"] == "sequential")
            boxes = [boxes[0],
                .. boxes.Zip(boxes.Skip(1), static (previous, box) => box with { After = [.. box.After.Union([previous.Id])] })];
        foreach (var section in PlanJson.Sections.Skip(1).Where(body.ContainsKey))
        {
            var finalTasks = boxes.Select(static box => box.Id).Except(boxes.SelectMany(static box => box.After));
            boxes.Add(new DiagramBox($"({section})", [])
            {
                After = [.. finalTasks],
                Inner = [.. PlanJson.TasksOf(body, section).Select(BuildTask)],
            });
        }

        return boxes;
    }

    private static DiagramBox BuildTask(JsonObject task)
    {
        var child = task["child"] as JsonObject;
        string[] compensationFacts = task["compensate"] is { } compensation ? [$"undo: {compensation["tool"]}"] : [];
        return new DiagramBox($"{task["id"]}", [$"{task["tool"]}", .. compensationFacts, .. FactsOf(task), .. FactsOf(child ?? [])])
        {
            After = [.. PlanJson.ReadStrings(task["depends_on"]), .. PlanJson.ReadStrings(task["after_end_of"])],
            Inner = child is null ? [] : BuildChildren(child),
        };
    }

    private static IEnumerable<string> FactsOf(JsonObject plan) =>
        PlanText.Settings(plan).Where(static setting => ShownSettings.Contains(setting.Name)).Select(static setting => setting.Text);
}
