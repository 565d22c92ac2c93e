using System.Security;

namespace Swim.Cli.Graphs;

/// <summary>
/// Writes a graph of tasks as an SVG image without scripts or links. The output is pure ASCII, so that it survives any terminal encoding.
/// </summary>
internal static class SvgGraph
{
    private const string StrokeColor = "#57606a";
    private const int TipLength = 8;

    public static void Write(TextWriter writer, DiagramBox root)
    {
        var layout = new BoxLayout(root, new LayoutBudget());
        var (width, height) = (layout.Size.Width, layout.Size.Height);
        writer.WriteLine($"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"
              font-family="monospace" font-size="12">
            <title>{Escaped(layout.Lines[0])}</title>
            <marker id="tip" markerWidth="8" markerHeight="8" refX="8" refY="4" orient="auto">
            <path d="M0 0L8 4L0 8" fill="{StrokeColor}"/></marker>
            """);
        WriteBox(writer, layout, 0, 0, "#ffffff");
        writer.WriteLine("</svg>");
    }

    private static void WriteBox(TextWriter writer, BoxLayout layout, int left, int top, string color)
    {
        writer.WriteLine($"""<g transform="translate({left} {top})">""");
        writer.WriteLine(
            $"""<rect width="{layout.Size.Width}" height="{layout.Size.Height}" rx="6" fill="{color}" stroke="{StrokeColor}"/>""");
        foreach (var (index, line) in layout.Lines.Index()) WriteLine(writer, index, line);
        foreach (var (from, to) in layout.Layers.Links.Order()) WriteLink(writer, layout, from, to);
        foreach (var (inner, bounds) in layout.Inner.Zip(layout.Bounds)) WriteBox(writer, inner, bounds.X, bounds.Y, inner.Box.Color);
        writer.WriteLine("</g>");
    }

    private static void WriteLine(TextWriter writer, int index, string line)
    {
        var (baseline, weight) = (2 * BoxLayout.Margin + index * BoxLayout.LineHeight, index == 0 ? " font-weight=\"bold\"" : "");
        writer.WriteLine($"""<text x="{BoxLayout.Margin}" y="{baseline}"{weight}>{Escaped(line)}</text>""");
    }

    // The line runs straight down to the bottom of its layer, and curves only in the gap between layers.
    private static void WriteLink(TextWriter writer, BoxLayout layout, int from, int to)
    {
        var (start, end) = (layout.Bounds[from], layout.Bounds[to]);
        var (x1, x2, middle) = (start.X + start.Width / 2, end.X + end.Width / 2, (start.Bottom + end.Y - TipLength) / 2);
        var down = $"M{x1} {start.Y + layout.SizeOf(from).Height}V{start.Bottom}";
        var across = $"C{x1} {middle} {x2} {middle} {x2} {end.Y - TipLength}V{end.Y}";
        var tip = to < layout.Inner.Count ? " marker-end=\"url(#tip)\"" : "";
        writer.WriteLine($"""<path d="{down}{across}" fill="none" stroke="{StrokeColor}"{tip}/>""");
    }

    private static string Escaped(string text) =>
        string.Concat(SecurityElement.Escape(text).EnumerateRunes().Select(static rune => rune.IsAscii ? $"{rune}" : $"&#{rune.Value};"));
}
