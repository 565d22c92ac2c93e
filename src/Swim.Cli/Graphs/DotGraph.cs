using Swim.Node.Drawing;

namespace Swim.Cli.Graphs;

/// <summary>
/// Writes a graph of tasks in the DOT language of Graphviz. Nodes are named by their position, so that text from users appears only in
/// labels.
/// </summary>
internal static class DotGraph
{
    public static void Write(TextWriter writer, DiagramBox root)
    {
        writer.WriteLine("digraph workflow {");
        writer.WriteLine($"  graph [compound=true, fontname=monospace, labelloc=t, labeljust=l, label={LabelOf(root)}];");
        writer.WriteLine("  node [shape=box, style=\"rounded,filled\", fontname=monospace];");
        WriteInner(writer, root, "t", "  ");
        writer.WriteLine("}");
    }

    private static void WriteInner(TextWriter writer, DiagramBox outer, string name, string indent)
    {
        foreach (var (index, box) in outer.Inner.Index()) WriteBox(writer, box, $"{name}_{index}", indent);
        var exits = outer.Inner.Select((box, index) => NodeIn(box, $"{name}_{index}", isExit: true)).ToList();
        var entries = outer.Inner.Select((box, index) => NodeIn(box, $"{name}_{index}", isExit: false)).ToList();
        foreach (var (from, to) in new DependencyLayers(outer.Inner).Arrows)
            writer.WriteLine($"{indent}{exits[from]} -> {entries[to]}{Border("ltail", from)}{Border("lhead", to)};");

        string Border(string end, int box) => outer.Inner[box].Inner.Count == 0 ? "" : $" [{end}=cluster_{name}_{box}, minlen=2]";
    }

    private static void WriteBox(TextWriter writer, DiagramBox box, string name, string indent)
    {
        var attributes = $"label={LabelOf(box)}, fillcolor=\"{box.Color}\"";
        writer.WriteLine(box.Inner.Count == 0 ? $"{indent}{name} [{attributes}];" : $"{indent}subgraph cluster_{name} {{");
        if (box.Inner.Count == 0) return;
        writer.WriteLine($"{indent}  graph [{attributes}, style=\"rounded,filled\"];");
        WriteInner(writer, box, name, indent + "  ");
        writer.WriteLine($"{indent}}}");
    }

    // A Graphviz edge can't end at a cluster. It connects to the first or last node inside the cluster, and is clipped at the border.
    private static string NodeIn(DiagramBox box, string name, bool isExit)
    {
        if (box.Inner.Count == 0) return name;
        var layers = new DependencyLayers(box.Inner);
        var index = Enumerable.Range(0, box.Inner.Count).MaxBy(inner => isExit ? layers[inner] : -layers[inner]);
        return NodeIn(box.Inner[index], $"{name}_{index}", isExit);
    }

    // Graphviz also decodes HTML entities in labels, so ampersands are escaped too.
    private static string LabelOf(DiagramBox box) => "\"" + string.Concat(box.Label.Select(static line =>
        line.Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("&", "&amp;") + "\\l")) + "\"";
}
