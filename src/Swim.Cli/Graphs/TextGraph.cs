using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// Writes a graph of tasks as a text table, ordered by dependency layer. For a run, each task also gets a bar that shows when it ran.
/// </summary>
internal static class TextGraph
{
    private const int BarColumns = 20, NamedMax = 3, FactMax = 80;

    public static void Write(TextWriter writer, DiagramBox root)
    {
        writer.WriteLine(Printable.Line(string.Join("  ", root.Facts.Prepend($"{root.Id}  {root.State}".TrimEnd()))));
        string[] runColumns = root.Time is null ? [] : ["STATE", "TIME"];
        var table = new TextTable(["STEP, TASK", "AFTER", .. runColumns, "WHAT"]);
        AddRows(table, root, "", root.Time?.ToMs);
        table.WriteTo(writer);
    }

    /// <summary>Returns the graph as JSON.</summary>
    public static JsonObject ToJson(DiagramBox box) => new()
    {
        ["id"] = box.Id,
        ["state"] = box.State,
        ["from_ms"] = box.Time?.FromMs,
        ["to_ms"] = box.Time?.ToMs,
        ["after"] = new JsonArray([.. box.After.Select(static id => (JsonNode)id)]),
        ["facts"] = new JsonArray([.. box.Facts.Select(static fact => (JsonNode)fact)]),
        ["tasks"] = new JsonArray([.. box.Inner.Select(ToJson)]),
    };

    private static void AddRows(TextTable table, DiagramBox outer, string indent, long? totalMs)
    {
        var layers = new DependencyLayers(outer.Inner);
        foreach (var (index, box) in outer.Inner.Index().OrderBy(box => layers[box.Index]))
        {
            string[] runColumns = totalMs is { } total ? [box.State, Bar(box, Math.Max(1, total))] : [];
            var facts = string.Join("; ", box.Facts.Select(static fact => Printable.Line(fact, FactMax)));
            table.Add([$"{indent}{layers[index] + 1} {box.Id}", DiagramBox.SummarizeNames(box.After, NamedMax), .. runColumns, facts]);
            if (box.Inner.Count > 0) AddRows(table, box, indent + "| ", totalMs);
        }
    }

    // The bar is clamped, because clock skew between nodes can put a task outside its run's time span.
    private static string Bar(DiagramBox box, long totalMs)
    {
        if (box.Time is not var (fromMs, toMs)) return "";
        var first = (int)Math.Clamp(fromMs * BarColumns / totalMs, 0, BarColumns - 1);
        var end = (int)Math.Clamp(toMs * BarColumns / totalMs, first + 1, BarColumns);
        return new string('#', end - first).PadLeft(end, '.').PadRight(BarColumns, '.');
    }
}
