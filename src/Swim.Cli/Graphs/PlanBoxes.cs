using System.Text.Json.Nodes;

namespace Swim.Cli.Graphs;

/// <summary>
/// Converts the JSON from <see cref="Plan"/> to the boxes that <c>swim graph</c> draws. A box shows only the settings that determine
/// whether and how often its task runs.
/// </summary>
internal static class PlanBoxes
{
    private static readonly string[] Shown =
    [
        "run_if", "when", "until", "foreach", "matrix", "exclude", "replicas", "event", "delay", "time", "timeout", "complete",
        "max_concurrency", "parallelism",
    ];

    public static Box Of(JsonObject plan) => new($"{plan["name"]}", [.. FactsOf(plan)]) { Inner = InnerOf(plan) };

    // The on_failure and finally lists each start after everything before them, so each list is drawn as one box.
    private static List<Box> InnerOf(JsonObject body)
    {
        var boxes = Plan.TasksOf(body, "tasks").Select(OfTask).ToList();
        if ((string?)body["parallelism"] == "sequential")
            boxes = [boxes[0], .. boxes.Zip(boxes.Skip(1), static (last, box) => box with { After = [.. box.After.Union([last.Id])] })];
        foreach (var section in Plan.Sections.Skip(1).Where(body.ContainsKey))
        {
            var last = boxes.Select(static box => box.Id).Except(boxes.SelectMany(static box => box.After));
            boxes.Add(new Box($"({section})", []) { After = [.. last], Inner = [.. Plan.TasksOf(body, section).Select(OfTask)] });
        }

        return boxes;
    }

    private static Box OfTask(JsonObject task)
    {
        var child = task["child"] as JsonObject;
        string[] undo = task["compensate"] is { } compensation ? [$"undo: {compensation["tool"]}"] : [];
        return new Box($"{task["id"]}", [$"{task["tool"]}", .. undo, .. FactsOf(task), .. FactsOf(child ?? [])])
        {
            After = [.. Plan.Texts(task["depends_on"]), .. Plan.Texts(task["after_end_of"])],
            Inner = child is null ? [] : InnerOf(child),
        };
    }

    private static IEnumerable<string> FactsOf(JsonObject plan) =>
        PlanText.Settings(plan).Where(static setting => Shown.Contains(setting.Name)).Select(static setting => setting.Text);
}
