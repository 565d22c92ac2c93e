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

    public static void Write(TextWriter writer, Box root)
    {
        writer.WriteLine(Printable.Line(string.Join("  ", root.Facts.Prepend($"{root.Id}  {root.State}".TrimEnd()))));
        string[] ofRun = root.Time is null ? [] : ["STATE", "TIME"];
        var table = new TextTable(["STEP, TASK", "AFTER", .. ofRun, "WHAT"]);
        Add(table, root, "", root.Time?.ToMs);
        table.WriteTo(writer);
    }

    /// <summary>Returns the graph as JSON.</summary>
    public static JsonObject ToJson(Box box) => new()
    {
        ["id"] = box.Id,
        ["state"] = box.State,
        ["from_ms"] = box.Time?.FromMs,
        ["to_ms"] = box.Time?.ToMs,
        ["after"] = new JsonArray([.. box.After.Select(static id => (JsonNode)id)]),
        ["facts"] = new JsonArray([.. box.Facts.Select(static fact => (JsonNode)fact)]),
        ["tasks"] = new JsonArray([.. box.Inner.Select(ToJson)]),
    };

    private static void Add(TextTable table, Box outer, string indent, long? wholeMs)
    {
        var steps = new Steps(outer.Inner);
        foreach (var (at, box) in outer.Inner.Index().OrderBy(box => steps[box.Index]))
        {
            string[] ofRun = wholeMs is { } whole ? [box.State, Bar(box, Math.Max(1, whole))] : [];
            var facts = string.Join("; ", box.Facts.Select(static fact => Printable.Line(fact, FactMax)));
            table.Add([$"{indent}{steps[at] + 1} {box.Id}", Box.Some(box.After, NamedMax), .. ofRun, facts]);
            if (box.Inner.Count > 0) Add(table, box, indent + "| ", wholeMs);
        }
    }

    // The bar is clamped, because clock skew between nodes can put a task outside its run's time span.
    private static string Bar(Box box, long wholeMs)
    {
        if (box.Time is not var (fromMs, toMs)) return "";
        var first = (int)Math.Clamp(fromMs * BarColumns / wholeMs, 0, BarColumns - 1);
        var end = (int)Math.Clamp(toMs * BarColumns / wholeMs, first + 1, BarColumns);
        return new string('#', end - first).PadLeft(end, '.').PadRight(BarColumns, '.');
    }
}
