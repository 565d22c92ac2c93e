using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// Writes a graph of tasks in the DOT language of Graphviz. Nodes are named by their position, so that text from users appears only in
/// labels.
/// </summary>
internal static class DotGraph
{
    public static void Write(TextWriter writer, Box root)
    {
        writer.WriteLine("digraph workflow {");
        writer.WriteLine($"  graph [compound=true, fontname=monospace, labelloc=t, labeljust=l, label={LabelOf(root)}];");
        writer.WriteLine("  node [shape=box, style=\"rounded,filled\", fontname=monospace];");
        WriteInner(writer, root, "t", "  ");
        writer.WriteLine("}");
    }

    private static void WriteInner(TextWriter writer, Box outer, string name, string indent)
    {
        foreach (var (at, box) in outer.Inner.Index()) WriteBox(writer, box, $"{name}_{at}", indent);
        var exits = outer.Inner.Select((box, at) => NodeIn(box, $"{name}_{at}", isExit: true)).ToList();
        var entries = outer.Inner.Select((box, at) => NodeIn(box, $"{name}_{at}", isExit: false)).ToList();
        foreach (var (from, to) in new Steps(outer.Inner).Arrows)
            writer.WriteLine($"{indent}{exits[from]} -> {entries[to]}{Border("ltail", from)}{Border("lhead", to)};");

        string Border(string end, int box) => outer.Inner[box].Inner.Count == 0 ? "" : $" [{end}=cluster_{name}_{box}, minlen=2]";
    }

    private static void WriteBox(TextWriter writer, Box box, string name, string indent)
    {
        var look = $"label={LabelOf(box)}, fillcolor=\"{box.Colour}\"";
        writer.WriteLine(box.Inner.Count == 0 ? $"{indent}{name} [{look}];" : $"{indent}subgraph cluster_{name} {{");
        if (box.Inner.Count == 0) return;
        writer.WriteLine($"{indent}  graph [{look}, style=\"rounded,filled\"];");
        WriteInner(writer, box, name, indent + "  ");
        writer.WriteLine($"{indent}}}");
    }

    // A Graphviz edge can't end at a cluster. It connects to the first or last node inside the cluster, and is clipped at the border.
    private static string NodeIn(Box box, string name, bool isExit)
    {
        if (box.Inner.Count == 0) return name;
        var steps = new Steps(box.Inner);
        var at = Enumerable.Range(0, box.Inner.Count).MaxBy(inner => isExit ? steps[inner] : -steps[inner]);
        return NodeIn(box.Inner[at], $"{name}_{at}", isExit);
    }

    // Graphviz also decodes HTML entities in labels, so ampersands are escaped too.
    private static string LabelOf(Box box) => "\"" + string.Concat(box.Label.Select(static line =>
        line.Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("&", "&amp;") + "\\l")) + "\"";
}
